using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares random set commands with redis-server.</summary>
public sealed class SetDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_members_are_those_of_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(seed, respVersion, CommandsPerSeed, SetCommandGenerators.All, ["GET"], ["SMEMBERS"], ["SCARD"]);
}
