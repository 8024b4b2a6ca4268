using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Compares random stream commands with redis-server.</summary>
public sealed class StreamDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    public static TheoryData<int, int> Seeds => DifferentialTestHelpers.Seeds;

    [RequiresProgramTheory("redis-server")]
    [MemberData(nameof(Seeds))]
    public void Replies_propagation_entries_and_groups_are_those_of_redis_server(int seed, int respVersion) => DifferentialTestHelpers.Run(
        seed, respVersion, CommandsPerSeed, StreamCommandGenerators.All, ["XRANGE", "-", "+"],
        ["XINFO", "STREAM", DifferentialRun.KeyPlaceholder, "FULL", "COUNT", "0"], ["XINFO", "STREAM", DifferentialRun.KeyPlaceholder]);
}
