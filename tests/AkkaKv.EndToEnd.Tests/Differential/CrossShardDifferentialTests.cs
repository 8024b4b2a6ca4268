using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Sends random commands and transactions without hash tags to three shards with quorums, and expects the replies of one redis-server.</summary>
public sealed class CrossShardDifferentialTests
{
    private const int CommandsPerRound = 1000;

    [RequiresProgram("redis-server")]
    public async Task Replies_and_data_are_those_of_redis_server()
    {
        using ReferenceRedisServer redis = new();
        using var cluster = await LocalCluster.StartWithOneSentinelAsync(shards: 3, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=10s");
        for (int round = 0; round < DifferentialTestHelpers.RoundsOr(1); round++)
        {
            ShardsDifferentialRun run = new(redis.Port, cluster.RouterPort, respVersion: 2 + (round % 2)) { MayCross = false };
            string? difference = run.Difference(new MultiShardCommandGenerator(round, usesTags: false).Steps(CommandsPerRound));
            Assert.True(difference is null, $"Round {round}: {difference}");
        }

        CompareStreamsAndScripts(redis, cluster);
    }

    [RequiresProgram(ReferenceServer.Redis88Server)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Streams_and_scripts_answer_as_in_redis_8()
    {
        using ReferenceRedisServer redis = new(ReferenceServer.Redis88);
        using var cluster = await LocalCluster.StartWithOneSentinelAsync(
            shards: 3, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=10s", "--set", "akkakv.redis-version=8.8");
        CompareStreamsAndScripts(redis, cluster);
    }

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
