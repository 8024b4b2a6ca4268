using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Sends random pipelines, transactions and scripts without hash tags to three shards with quorums, and expects the replies, data and events of one
/// redis-server.
/// </summary>
public sealed class CrossShardDifferentialTests
{
    private const int CommandsPerRound = 1000;

    /// <summary>These show how a value is stored, which may change when it travels between shards, or which commands a server has.</summary>
    private static readonly string[] Administration = ["OBJECT", "MEMORY", "DUMP", "COMMAND"];

    /// <summary>Each family runs by itself, so that most commands meet a value of their type.</summary>
    private static readonly Dictionary<string, Func<ArgumentPool, IEnumerable<byte[]>>[]> Families = new()
    {
        ["strings and keys"] = [.. StringCommandGenerators.All, .. BitmapCommandGenerators.All, .. KeyCommandGenerators.All],
        ["lists"] = ListCommandGenerators.All,
        ["sets"] = SetCommandGenerators.All,
        ["sorted sets"] = SortedSetCommandGenerators.All,
        ["hashes"] = HashCommandGenerators.All,
        ["streams"] = StreamCommandGenerators.All,
        ["HyperLogLogs"] = HyperLogLogCommandGenerators.All,
        ["positions"] = GeoCommandGenerators.All,
        ["SORT"] = SortCommandGenerators.All,
        ["odd arguments"] = MalformedCommandGenerators.All,
    };

    private static readonly Dictionary<string, Func<ArgumentPool, IEnumerable<byte[]>>[]> NewerFamilies = new()
    {
        ["strings"] = [.. StringCommandGenerators.All, .. Redis8StringCommandGenerators.All, .. BitmapCommandGenerators.Redis8],
        ["sorted sets"] = [.. SortedSetCommandGenerators.All, .. SortedSetCommandGenerators.Redis8],
        ["hashes"] = [.. HashCommandGenerators.All, .. FieldExpiryCommandGenerators.All],
        ["streams"] = [.. StreamCommandGenerators.All, .. StreamCommandGenerators.Newer],
    };

    [RequiresProgram("redis-server")]
    public async Task Replies_and_data_are_those_of_redis_server()
    {
        using ReferenceRedisServer redis = new();
        using var cluster = await LocalCluster.StartWithOneSentinelAsync(shards: 3, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=10s");
        ComparePipelines(redis, cluster, Families);
        CompareStreamsAndScripts(redis, cluster);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Newer_commands_streams_and_scripts_answer_as_in_redis_8()
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using var cluster = await LocalCluster.StartWithOneSentinelAsync(
            shards: 3, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=10s", "--set", "akkakv.redis-version=8.8");
        ComparePipelines(redis, cluster, NewerFamilies);
        CompareStreamsAndScripts(redis, cluster);
    }

    private static void ComparePipelines(
        ReferenceRedisServer redis, LocalCluster cluster, Dictionary<string, Func<ArgumentPool, IEnumerable<byte[]>>[]> families)
    {
        using KeyspaceEventLog expectedEvents = new(redis.Port), events = new(cluster.RouterPort);
        List<string> differences = [];
        for (int seed = 0; seed < DifferentialTestHelpers.RoundsOr(1) * families.Count; seed++)
        {
            (string name, var commands) = families.ElementAt(seed % families.Count);
            IEnumerable<CommandOrTransaction> steps = new CommandGenerator(seed, commands, redis.Peer).Steps(CommandsPerRound / 2)
                .Where(step => !step.Requests.Any(request => Administration.Contains(request.Name) || DiffersOnOneServer(request)));
            ShardsDifferentialRun run = new(redis.Port, cluster.RouterPort, respVersion: 2 + (seed / 3 % 2)) { MayCross = false };
            string? ofReplies = run.Difference(new PipelineGenerator(seed).Join(steps));
            string? ofEvents = expectedEvents.Take().Append("no more").Zip(events.Take().Append("no more")).Where(pair => pair.First != pair.Second)
                .Select(pair => $"the event {pair.Second} instead of {pair.First}").FirstOrDefault();
            if ((ofReplies ?? ofEvents) is { } difference)
            {
                differences.Add($"{name}, seed {seed}: {difference}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    /// <summary>CLAIM replies with idle times, and HSETEX also takes Valkey's NX.</summary>
    private static bool DiffersOnOneServer(DifferentialTestCommand request) => request.Arguments.Any(word =>
        (request.Name == "XREADGROUP" && Ascii.EqualsIgnoreCase(word, "CLAIM"u8)) || (request.Name == "HSETEX" && Ascii.EqualsIgnoreCase(word, "NX"u8)));

    private static void CompareStreamsAndScripts(ReferenceRedisServer redis, LocalCluster cluster)
    {
        using KeyspaceEventLog expectedEvents = new(redis.Port), events = new(cluster.RouterPort);
        for (int round = 0; round < DifferentialTestHelpers.RoundsOr(2); round++)
        {
            ShardsDifferentialRun run = new(redis.Port, cluster.RouterPort, respVersion: 2 + (round % 2)) { MayCross = false };
            string? difference = run.Difference(new CrossShardStepGenerator(round, redis.Peer == ReferenceServer.Redis88).Steps(CommandsPerRound / 3));
            Assert.True(difference is null, $"Round {round} of streams and scripts: {difference}");
            Assert.Equal(expectedEvents.Take(), events.Take());
        }
    }
}
