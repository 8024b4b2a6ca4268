using System.Security.Cryptography;
using System.Text;
using static AkkaKv.EndToEnd.Tests.Differential.Sessions.SessionStep;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>
/// Generates differential test scenarios that operate on keys: plain commands for all data types, transactions, scripts and blocking commands.
/// </summary>
internal sealed class KeyCommandScenarios(ArgumentPool pool, SessionComparisonOptions options)
{
    /// <summary>The timeout of blocking commands that are meant to time out, in seconds.</summary>
    public const string ShortTimeout = "0.01";

    private const string Library = "#!lua\tname=lib\nredis.register_function('bump',function(keys)return(redis.call('incr',keys[1]))end)\n"
        + "redis.register_function{function_name='peek',callback=function(keys)return(redis.call('get',keys[1]))end,flags={'no-writes'}}";

    private static readonly string[] Scripts =
    [
        "return(redis.call('incr',KEYS[1]))", "return(redis.call('get',KEYS[1]))", "return{KEYS[1],ARGV[1],false,1.5}", "return(redis.call('nonsense'))",
        "redis.call('select',1);return(redis.call('append',KEYS[1],'1'))", "redis.setresp(3);return(redis.call('get',KEYS[1]))", "return(",
        "#!lua\nreturn(redis.call('incrby',KEYS[1],2))", "return(redis.call('publish','news.1',ARGV[1]))",
    ];

    private static readonly string[] NewerCommands =
    [
        "HSET # a 1 b 2", "HEXPIRE # 9000 FIELDS 1 a", "HPEXPIRE # 9000000 FIELDS 1 b", "HEXPIREAT # 2000000000 FIELDS 1 a", "HPERSIST # FIELDS 2 a b",
        "HPEXPIREAT # 2000000000000 FIELDS 1 b", "HTTL # FIELDS 1 c", "HPTTL # FIELDS 1 c", "HEXPIRETIME # FIELDS 1 c", "HPEXPIRETIME # FIELDS 1 c",
        "HSETEX # FNX EX 9000 FIELDS 1 d 4", "HGETEX # PERSIST FIELDS 2 a d", "HGETDEL # FIELDS 2 b d", "MSETEX 2 #1 1 #2 2 NX EX 9000",
        "SET #1 2 IFEQ 1 GET", "DIGEST #1",
        "INCREX #2 BYINT 2 UBOUND 9", "DELEX #1 IFEQ 2", "DELIFEQ #2 4",
    ];

    /// <summary>
    /// Commands that set up a test stream. Its first entry id lies in the future, so that automatically generated ids do not depend on the clock.
    /// </summary>
    private static readonly string[] NewerStreamSetUp = ["XADD # 9000000000000-1 f v", "XCFGSET # IDMP-DURATION 86400", "XGROUP CREATE # g 0"];

    private static readonly string[] NewerStreamCommands =
    [
        "XADD # IDMP p one * f v", "XADD # IDMPAUTO p * f w", "XIDMPRECORD # p two 9000000000000-2", "XADD # IDMP p two * f v",
        "XREADGROUP GROUP g c COUNT 2 STREAMS # >",
        "XNACK # g FAIL IDS 1 9000000000000-1", "XACKDEL # g ACKED IDS 1 9000000000000-2", "XDELEX # DELREF IDS 1 9000000000000-3", "XRANGE # - +",
    ];

    private readonly CommandGenerator _commands = new(pool.Random.Next(), [
        .. StringCommandGenerators.All, .. BitmapCommandGenerators.All, .. KeyCommandGenerators.All, .. ListCommandGenerators.All, .. SetCommandGenerators.All,
        .. SortedSetCommandGenerators.All,
        .. HashCommandGenerators.All, .. StreamCommandGenerators.All, .. HyperLogLogCommandGenerators.All, .. GeoCommandGenerators.All,
        .. MalformedCommandGenerators.All]);

    public IEnumerable<SessionStep> Commands()
    {
        string tag = pool.Chance(85) ? Tag() : "";
        string key = $"{Tag()}numbers";
        return pool.Random.Next(20) switch
        {
            0 => [Of($"RPUSH {key} {pool.Random.Next(9)}"), Of(pool.Pick($"SORT {key} DESC", $"SORT_RO {key} LIMIT 0 2", $"SORT {key} STORE {key}2"))],
            1 => [Of($"DUMP {Counter()}"), Restore($"{Tag()}restored")],
            2 or 3 when options.HasNewerCommands => ForKey($"{tag}fields", NewerCommands.Where(_ => pool.Chance(50))),
            4 when options.HasNewerCommands => ForKey($"{tag}idempotent", NewerStreamSetUp.Concat(NewerStreamCommands.Where(_ => pool.Chance(60)))),
            _ => Drawn(pool.Random.Next(1, 8), tag),
        };
    }

    public IEnumerable<SessionStep> SeveralSlots()
    {
        string[] keys = [.. Enumerable.Range(0, pool.Random.Next(2, 6)).Select(_ => Counter())];
        yield return Of(pool.Chance(35)
            ? $"MSET {string.Join(' ', keys.Select(key => $"{key} {pool.Random.Next(100)}"))}"
            : $"{pool.Pick("MGET", "MGET", "DEL", "UNLINK", "EXISTS", "TOUCH", "MSET", "SUNION")} {string.Join(' ', keys)}");
        yield return Of($"{pool.Pick("INCR", "GET")} {pool.Pick<string>(keys)}");
    }

    public IEnumerable<SessionStep> Transaction()
    {
        string tag = Tag();
        if (pool.Chance(40))
        {
            yield return Of($"WATCH {Counter(tag)}{(pool.Chance(30) ? $" {Counter(tag)}" : "")}");
            yield return Of(pool.Pick($"GET {Counter(tag)}", $"GET {Counter(tag)}", $"INCR {Counter()}", $"INCR {Counter(tag)}", "UNWATCH", "SELECT 1"));
        }

        // The router learns a script when its EVAL is queued in a transaction, and loads it into a shard when its EVALSHA is queued. Requests of other test
        // scenarios must not come between those two.
        string script = $"return(redis.call('incrby',KEYS[1],{pool.Random.Next(1_000_000)}))";
        bool isLoaded = pool.Chance(30);
        if (isLoaded)
        {
            yield return Of(ScriptCall(script, Tag(), "EVAL"));
        }

        yield return Of("MULTI");
        for (int left = pool.Random.Next(6); left > 0; left--)
        {
            yield return pool.Random.Next(20) switch
            {
                < 5 => Drawn(1, tag).FirstOrDefault() ?? Of("PING"),
                < 11 => Of($"{pool.Pick("INCR", "INCR", "GET", "LPOP")} {Counter(tag)}"),
                < 13 => Of($"SELECT {pool.Pick(0, 0, 1, 3, 99)}"),
                13 => Of(pool.Pick("NONSENSE", "GET", "MULTI", $"WATCH {Counter(tag)}", "KEYS *n*", "DBSIZE", "FLUSHALL", "CLIENT NONSENSE", "SAVE")),
                14 => Of(ScriptCall(script, tag, isLoaded ? "EVALSHA" : "EVAL")),
                15 => Of($"BLPOP {tag}nothing 0"),
                16 => Of($"PUBLISH news.1 {pool.Random.Next()}"),
                17 => Of(pool.Pick("SUBSCRIBE news.1", "UNSUBSCRIBE news.1", "PSUBSCRIBE news.*", "SUBSCRIBE news.1 news.2", "AUTH alice one")),
                _ => Of(pool.Pick("PING", "ECHO queued", "UNWATCH", "CLIENT SETNAME queued", "CLIENT GETNAME", "ACL WHOAMI")),
            };
        }

        // Follow DISCARD with EXEC, because one of the users is not permitted to run DISCARD.
        yield return pool.Chance(85) ? Of("EXEC") : pool.Chance(80) ? Of("DISCARD", "EXEC") : Of(pool.Pick("RESET", "EXEC now"), "EXEC");
    }

    public IEnumerable<SessionStep> Script()
    {
        string script = pool.Pick<string>(Scripts);
        if (pool.Chance(30))
        {
            yield return Of(pool.Pick($"FUNCTION LOAD REPLACE {Library}", $"FUNCTION LOAD {Library}", "FUNCTION LIST LIBRARYNAME other"));
            yield return Of($"{pool.Pick("FCALL bump", "FCALL peek", "FCALL_RO peek", "FCALL_RO bump")} 1 {Counter()}");
            yield return Of(pool.Chance(25) ? pool.Pick("FUNCTION DELETE lib", "FUNCTION FLUSH") : $"FCALL bump 1 {Counter()}");
            yield break;
        }

        yield return Of(pool.Chance(25) ? $"SCRIPT LOAD {script}" : ScriptCall(script, Tag(), pool.Pick("EVAL", "EVAL", "EVAL_RO", "EVALSHA")));
        for (int left = pool.Random.Next(1, 4); left > 0; left--)
        {
            yield return Of(pool.Chance(75) ? ScriptCall(script, Tag(), pool.Pick("EVALSHA", "EVALSHA", "EVALSHA_RO"))
                : pool.Pick($"SCRIPT EXISTS {Digest(script)} {Digest(Scripts[0])}", "SCRIPT FLUSH", "EVAL return(7) 0", $"EVALSHA {Digest("return(7)")} 0"));
        }
    }

    /// <summary>
    /// Generates a scenario in which a client either blocks or unblocks another client. In runs where masters change, only one client ever blocks, because the
    /// order of blocked clients is not preserved then.
    /// </summary>
    public IEnumerable<SessionStep> Blocking(int client)
    {
        string tag = Tag();
        (string list, string ranks, string log) = ($"{tag}queue", $"{tag}ranks", $"{tag}log");
        if (client > (options.Disturbance == ClusterDisturbance.None ? 1 : 0) || pool.Chance(20))
        {
            return pool.Chance(30)
                ? [Alone($"CLIENT UNBLOCK @{pool.Random.Next(2)}{pool.Pick("", " TIMEOUT", " ERROR", " NONSENSE")}")]
                : [Alone($"RPUSH {list} job"), Alone(pool.Pick($"ZADD {ranks} 1 job", $"XADD {log} 1-* job 1"))];
        }

        string timeout = pool.Chance(4) ? ShortTimeout : pool.Pick("0", "0", "9000", "-1");
        string wait = pool.Pick(
            $"BLPOP {list} {timeout}", $"BRPOP {tag}nothing {list} {timeout}", $"BLMOVE {list} {tag}taken LEFT RIGHT {timeout}",
            $"BRPOPLPUSH {list} {tag}taken {timeout}",
            $"BLMPOP {timeout} 1 {list} LEFT", $"BZPOPMIN {ranks} {timeout}", $"BZPOPMAX {ranks} {timeout}", $"BZMPOP {timeout} 1 {ranks} MIN",
            $"XREAD BLOCK 0 STREAMS {log} {pool.Pick("$", "1-1")}");
        return [pool.Chance(50) ? Of(wait) : Of(wait, $"GET {Tag()}nothing", "ECHO behind")];
    }

    /// <summary>
    /// Generates requests whose replies are turned off with CLIENT REPLY. The last request gets a reply, which shows that the others were executed.
    /// </summary>
    public IEnumerable<SessionStep> Silent()
    {
        string[] unanswered = [$"INCR {Counter()}", $"MSET {Counter()} 1 {Counter()} 2", "NONSENSE", "SELECT 1", "SELECT 0", "PING", "CLIENT SETNAME silent",
            "CLIENT REPLY SKIP"];
        string[] reads = [.. SessionGenerator.Tags.Select(tag => $"GET {Counter(tag)}"), "PING"];
        yield return pool.Chance(50)
            ? Of(["CLIENT REPLY SKIP", pool.Pick<string>(unanswered), .. reads])
            : Of(["CLIENT REPLY OFF", .. unanswered.Where(_ => pool.Chance(40)), "CLIENT REPLY ON"]);
    }

    private static IEnumerable<SessionStep> ForKey(string key, IEnumerable<string> lines) =>
        lines.Select(line => Of(line.Replace("#", key, StringComparison.Ordinal)));

    private static SessionStep Restore(string key) =>
        new([new DifferentialTestCommand(
            [.. DifferentialTestCommand.Of("RESTORE", key, "0").Arguments, Convert.FromHexString("00C00A0900BE6D06895A28000A"),
                .. DifferentialTestCommand.Of("REPLACE").Arguments])]);

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Security", "CA5350", Justification = "Redis names scripts by SHA-1.")]
    private static string Digest(string script) => Convert.ToHexStringLower(SHA1.HashData(Encoding.Latin1.GetBytes(script)));

    private static DifferentialTestCommand WithTag(string tag, DifferentialTestCommand request)
    {
        List<int> keys = DocumentedDifferences.KeyPositions(request);
        return new DifferentialTestCommand(
            [.. request.Arguments.Select((argument, position) => keys.Contains(position) ? [.. ArgumentPool.Bytes(tag), .. argument] : argument)]);
    }

    /// <summary>
    /// Whether the request sets an absolute expiry time. The scenarios avoid those, because a key whose expiry is already past stays until the server happens
    /// to remove it in the background.
    /// </summary>
    private static bool SetsTimeOfDay(DifferentialTestCommand request) =>
        request.Name is "SET" or "GETEX" && request.Arguments.Any(word => Encoding.Latin1.GetString(word).ToUpperInvariant() is "EXAT" or "PXAT");

    private IEnumerable<SessionStep> Drawn(int count, string tag) =>
        [.. _commands.Steps(count).SelectMany(step => step.Requests)
            .Where(request => request.Name is not ("MULTI" or "EXEC" or "DISCARD") && !SetsTimeOfDay(request))
            .Select(request => new SessionStep([WithTag(tag, request)]))];

    private string ScriptCall(string script, string tag, string command) =>
        $"{command} {(command.Contains("SHA", StringComparison.Ordinal) ? Digest(script) : script)} 1 {Counter(tag)} {pool.Random.Next()}";

    private string Tag() => pool.Pick<string>(SessionGenerator.Tags);

    private string Counter(string? tag = null) => $"{tag ?? Tag()}n{pool.Random.Next(2)}";
}
