using AkkaKv.Definitions.Table;
using static AkkaKv.EndToEnd.Tests.Differential.Sessions.SessionStep;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>Generates differential test scenarios for server and connection commands, and requests that both compared servers must refuse.</summary>
internal sealed class ServerScenarios(ArgumentPool pool, SessionComparisonOptions options)
{
    /// <summary>Requests whose replies describe a particular server, so that only their type is compared.</summary>
    public static readonly string[] Reports =
    [
        "INFO", "INFO keyspace", "TIME", "LASTSAVE", "ROLE", "LOLWUT", "RANDOMKEY", "WAIT 0 1", "COMMAND COUNT", "COMMAND DOCS get",
        "COMMAND LIST FILTERBY PATTERN ge*",
        "ACL CAT", "ACL GENPASS", "ACL LOG", "ACL LIST", "MEMORY DOCTOR", "MEMORY STATS", "MEMORY MALLOC-STATS", "MEMORY USAGE {a}n0", "MEMORY USAGE {b}n0",
        "SLOWLOG GET", "SLOWLOG LEN", "LATENCY DOCTOR", "LATENCY HISTOGRAM get", "FUNCTION STATS", "FUNCTION DUMP", "FUNCTION LIST", "CLIENT LIST",
        "DEBUG OBJECT {b}n0", "DEBUG OBJECT {c}n0",
        .. CommandTable.Default.RowsAndSubcommands.Where(row =>
            row is { Name: "help", Module: null }
                && row.Parent is { Name: not ("checkpoint" or "cluster" or "commandlog" or "eviction" or "feed" or "himport" or "hotkeys" or "standby") })
                .Select(row => row.FullName.Replace('|', ' ').ToUpperInvariant()),
    ];

    private static readonly string[] Orders =
    [
        "DBSIZE", "DBSIZE", "KEYS *n[01]", "FLUSHDB", "FLUSHALL", "FLUSHALL ASYNC", "FLUSHALL NONSENSE", "SWAPDB 0 1", "SWAPDB 0 99",
        "CONFIG SET maxmemory-samples 7", "CONFIG SET maxmemory-samples 5", "CONFIG GET maxmemory-samples", "CONFIG SET nonsense 1", "CONFIG RESETSTAT",
        "COMMAND INFO get", "COMMAND GETKEYS MSET a 1 b 2", "COMMAND GETKEYSANDFLAGS GET a", "SLOWLOG RESET", "MEMORY PURGE", "MODULE LIST", "ACL LOG RESET",
        "LATENCY LATEST", "LATENCY HISTORY command", "LATENCY GRAPH command", "LATENCY RESET", "SCRIPT KILL", "FUNCTION KILL", "SCRIPT DEBUG NO",
        "FUNCTION RESTORE nonsense", "CLIENT UNPAUSE", "CLIENT PAUSE 0 WRITE", "MIGRATE 127.0.0.1 1 {a}nothing 0 1",
    ];

    /// <summary>
    /// Commands that the router of several shards refuses, because they are for a single server. Their arguments make them harmless if they get through.
    /// </summary>
    private static readonly string[] RefusedWithShards = ["REPLICAOF NO ONE", "SLAVEOF NO ONE", "FAILOVER ABORT", "SHUTDOWN ABORT", "PSYNC ? -1", "SYNC"];

    private static readonly CommandRow[] RowsWithArguments =
        [.. CommandTable.Default.RowsAndSubcommands.Where(row => row.Module is null && Math.Abs(row.Arity) > (row.Parent is null ? 1 : 2)
            && row.Group != CommandGroup.Array && row.Since is not ("8.10.0" or "8.12.0")
            && (row.Parent ?? row).Name is not ("checkpoint" or "cluster" or "clusterscan" or "eviction" or "feed" or "standby"))];

    public IEnumerable<SessionStep> OwnConnection()
    {
        yield return Of(pool.Pick(
            "PING", "PING text", "ECHO text", $"SELECT {pool.Pick(0, 0, 1, 2, 16)}", "CLIENT ID", "CLIENT INFO",
            $"CLIENT LIST ID @{pool.Random.Next(SessionGenerator.Clients)}",
            $"CLIENT SETNAME {pool.Pick("worker", "web", "", "no\nname")}", "CLIENT GETNAME", $"CLIENT NO-EVICT {pool.Pick("ON", "OFF", "x")}"));
        if (options.HasNewerCommands && pool.Chance(20))
        {
            yield return Of(pool.Pick("CLIENT SETINFO LIB-NAME sessions", "CLIENT SETINFO NONSENSE 1", "CLIENT NO-TOUCH ON", "CLIENT NO-TOUCH OFF"));
        }
    }

    public IEnumerable<SessionStep> Administration()
    {
        string line = pool.Chance(45) ? pool.Pick<string>(Reports) : options.HasShards && pool.Chance(10)
            ? pool.Pick<string>(RefusedWithShards)
            : pool.Pick<string>(Orders);

        // SWAPDB is sent in a pipeline of its own, because it can unblock another client.
        yield return Of(line) with { IsAlone = line.StartsWith("SWAPDB", StringComparison.Ordinal) };
    }

    public IEnumerable<SessionStep> Mistake()
    {
        CommandRow row = pool.Pick<CommandRow>(RowsWithArguments);
        bool isKnownToBoth = options.HasNewerCommands
            || (Version.Parse(row.Since) < new Version(7, 1) && !row.IsInternal && row.Name is not ("routed" or "maint_notifications"));
        yield return Of(pool.Chance(50) && isKnownToBoth
            ? row.FullName.Replace('|', ' ')
            : pool.Pick("NONSENSE a b", "CLIENT NONSENSE", "CONFIG NONSENSE", "EXEC", "DISCARD", "PING a b", "SELECT x", "DBSIZE x", "MSET {a}n0 1 {b}n0",
                "RESET x", "CLIENT REPLY x"));
    }
}
