using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares random geospatial commands with redis-server.</summary>
public sealed class GeoDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_and_scores_are_those_of_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(seed, respVersion, CommandsPerSeed, GeoCommandGenerators.All, ["GET"], ["ZRANGE", "0", "-1", "WITHSCORES"]);
}
