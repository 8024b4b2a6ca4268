using System.Net.Sockets;
using AkkaKv.Definitions.Table;
using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.EndToEnd.Tests.Harness;
using Xunit.Abstractions;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs random multi-client sessions against a router and against a single redis-server, and compares the replies. <c>DIFFERENTIAL_SESSIONS</c> sets the number
/// of sessions, and <c>DIFFERENTIAL_FIRST_SESSION</c> the first session's seed.
/// </summary>
public sealed class SessionDifferentialTests(ITestOutputHelper output)
{
    private const int SessionsDefault = 8;
    private const int FailuresShownMax = 8;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PatienceWhileShrinking = TimeSpan.FromMilliseconds(500);
    private static readonly string[] WithoutFailovers = ["--set", "akkakv.sentinel.master-defaults.down-after=60s"];

    /// <summary>The commands and subcommands that no random session executes, with the reason.</summary>
    private static readonly (string Reason, string[] Rows)[] NotDrawn =
    [
        ("they are for the nodes of a cluster", ["cluster", "asking", "readonly", "readwrite", "restore-asking", "clusterscan", "trimslots"]),
        ("servers send them to each other", ["replconf", "client|routed"]),
        ("backups send them", ["checkpoint|commit", "checkpoint|help", "checkpoint|mark", "checkpoint|nodes", "checkpoint|settings", "checkpoint|settle"]),
        ("akkakv standby sends them", ["standby|follow", "standby|help", "standby|indexes", "standby|role", "standby|set"]),
        ("only AkkaKv has them", ["eviction|help", "eviction|list", "eviction|protect", "eviction|unprotect"]),
        ("only AkkaKv has change feeds", ["feed|add", "feed|help", "feed|list", "feed|remove"]),
        ("they write files, and the reply depends on a save that is still running",
            ["bgsave", "bgrewriteaof", "waitaof", "config|rewrite", "acl|save", "acl|load"]),
        ("no module can be loaded", ["module|load", "module|loadex", "module|unload"]),
        ("its lines have times and addresses", ["monitor"]),
        ("it tells of failovers, which a single server does not have", ["client|maint_notifications"]),
        ("Redis 7.0 does not have them", [
            "client|capa", "client|import-source", "script|show", "commandlog|get", "commandlog|help", "commandlog|len", "commandlog|reset",
            "hotkeys|get", "hotkeys|help", "hotkeys|reset", "hotkeys|start", "hotkeys|stop"]),
        ("no server to compare with has them; Redis810CommandTests runs them on a node and through a router", [
            "lmovem", "blmovem", "zmove", "bzmove", "zmovemember", "sunioncard", "sdiffcard",
            "himport|discard", "himport|discardall", "himport|help", "himport|prepare", "himport|set"]),
        ("it takes seconds", ["pfselftest"]),
        ("without a subcommand it lists each server's own table", ["command"]),
    ];

    /// <summary>Runs the sessions against a data node without a router, as a control: a failure here cannot be the router's fault.</summary>
    [RequiresProgram("redis-server")]
    public async Task A_data_node_does_what_redis_server_does()
    {
        using DataNode node = await DataNode.StartAsync();
        Compare(node.Port, new SessionComparisonOptions(HasShards: false) { HasRouter = false });
    }

    [RequiresProgram("redis-server")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_router_of_one_master_does_what_redis_server_does()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(replicas: 1, sentinels: 1, WithoutFailovers);
        Compare(cluster.RouterPort, new SessionComparisonOptions(HasShards: false));
    }

    [RequiresProgram("redis-server")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_router_of_three_shards_does_what_redis_server_does()
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(3, replicas: 0, WithoutFailovers);
        Compare(cluster.RouterPort, new SessionComparisonOptions(HasShards: true));
    }

    [Fact]
    public void Every_served_command_is_generated_or_excluded_with_a_reason()
    {
        SessionComparisonOptions options = new(HasShards: true) { HasNewerCommands = true };
        HashSet<CommandRow?> drawn =
            [.. Enumerable.Range(1, 400).SelectMany(seed => SessionGenerator.Draw(seed, options)).SelectMany(step => step.Requests)
                .Select(DocumentedDifferences.RowOf)];
        HashSet<string> listed = [.. NotDrawn.SelectMany(group => group.Rows)];

        Assert.Equal("", string.Join(' ', CommandTable.Default.RowsAndSubcommands
            .Where(row => row.IsRunnable
                && drawn.Contains(row) == (listed.Contains(row.FullName) || row.Parent?.Name == "cluster" || row.Module is not null
                    || row.Group == CommandGroup.Array))
            .Select(row => row.FullName)));
    }

    private void Compare(int port, SessionComparisonOptions options)
    {
        using ReferenceRedisServer redis = new();
        (int first, int count) = (DifferentialTestHelpers.Setting("DIFFERENTIAL_FIRST_SESSION", 1),
            DifferentialTestHelpers.Setting("DIFFERENTIAL_SESSIONS", SessionsDefault));
        Dictionary<string, string> failures = [];
        (int sessions, int requests) = (0, 0);
        for (int seed = first; seed < first + count && failures.Count < FailuresShownMax; seed++)
        {
            (SessionDifference? difference, List<SessionStep> played, int sent) = Play(SessionGenerator.Draw(seed, options), Patience);
            Assert.False(redis.HasEnded, $"redis-server has ended in session {seed}:\n{SessionStep.Print(played)}");
            (sessions, requests) = (sessions + 1, requests + sent);
            if (difference is { IsDocumented: false } && !failures.ContainsKey(difference.Kind))
            {
                List<SessionStep> shortest = FailingCaseShrinker.Shrink(played, steps =>
                {
                    SessionDifference? again = Play(steps, PatienceWhileShrinking).Difference;
                    difference = again is { IsDocumented: false } && again.Kind == difference.Kind ? again : difference;
                    return ReferenceEquals(again, difference);
                });
                failures[difference.Kind] = $"Session {seed}: {difference.Text}\nShortest failing session:\n{SessionStep.Print(shortest)}";
                output.WriteLine(failures[difference.Kind]);
            }
        }

        output.WriteLine($"{sessions} sessions, {requests} requests");
        Assert.True(failures.Count == 0, string.Join("\n\n", failures.Values));

        (SessionDifference? Difference, List<SessionStep> Played, int Requests) Play(List<SessionStep> steps, TimeSpan patience)
        {
            using DifferentialSessionRunner run = new(new LoopbackServer(redis.Port, Patience), new LoopbackServer(port, patience), options);
            try
            {
                return (run.Play(steps), run.Played, run.Requests);
            }
            catch (SocketException failure)
            {
                throw new InvalidOperationException($"{(redis.HasEnded ? "redis-server" : "AkkaKv")} has ended:\n{SessionStep.Print(run.Played)}", failure);
            }
        }
    }
}
