using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares random hash commands with redis-server.</summary>
public sealed class HashDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_fields_are_those_of_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(seed, respVersion, CommandsPerSeed, HashCommandGenerators.All, ["GET"], ["HGETALL"], ["HLEN"]);
}
