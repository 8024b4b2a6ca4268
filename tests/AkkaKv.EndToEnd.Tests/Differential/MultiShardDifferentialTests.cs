using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Shards;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Sends random commands to a router in front of three shards, and checks that it replies as a single redis-server does.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class MultiShardDifferentialTests(ShardedClusterFixture shared)
{
    private const int CommandsPerRound = 1500;
    private const int RoundsDefault = 2;

    [RequiresProgramTheory("redis-server")]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public void Replies_and_data_are_those_of_redis_server(int seed, int respVersion)
    {
        using ReferenceRedisServer redis = new();
        ShardsDifferentialRun run = new(redis.Port, shared.Cluster.RouterPort, respVersion);
        int rounds = DifferentialTestHelpers.RoundsOr(RoundsDefault);
        for (int round = 0; round < rounds; round++)
        {
            List<CommandOrTransaction> steps = new MultiShardCommandGenerator((seed * 1000) + round).Steps(CommandsPerRound);
            if (run.Difference(steps) is { } difference)
            {
                List<CommandOrTransaction> shortest = FailingCaseShrinker.Shrink(steps, candidate => run.Difference(candidate) is not null);
                Assert.Fail($"Seed {seed}, round {round}, RESP{respVersion}: {run.Difference(shortest) ?? difference}\nShortest failing commands:\n  "
                    + string.Join("\n  ", shortest.SelectMany(step => step.Requests)));
            }
        }

        Assert.True(run.Compared > run.Crossing, $"{run.Compared} compared, {run.Crossing} not, because their keys are in several slots");
    }
}
