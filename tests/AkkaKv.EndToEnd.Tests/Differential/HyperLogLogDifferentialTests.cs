using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Runs random HyperLogLog commands against AkkaKv and Redis, and checks that the stored values are identical byte for byte.</summary>
public sealed class HyperLogLogDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_bytes_are_those_of_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(seed, respVersion, CommandsPerSeed, HyperLogLogCommandGenerators.All, ["GET"]);
}
