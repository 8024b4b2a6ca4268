using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares random sorted-set commands with redis-server.</summary>
public sealed class SortedSetDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_elements_are_those_of_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(
            seed, respVersion, CommandsPerSeed, SortedSetCommandGenerators.All, ["GET"], ["ZRANGE", "0", "-1", "WITHSCORES"], ["ZREVRANGE", "0", "-1"],
            ["ZCARD"], ["SCARD"]);
}
