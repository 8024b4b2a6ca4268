using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Gives every data command unusual arguments, and compares the replies with redis-server's.</summary>
public sealed class OddArgumentDifferentialTests
{
    private const int CommandsPerSeed = 2500;

    [RequiresProgramTheory("redis-server")]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public void Odd_arguments_are_answered_as_by_redis_server(int seed, int respVersion) =>
        DifferentialTestHelpers.Run(
            seed, respVersion, CommandsPerSeed, MalformedCommandGenerators.All, ["GET"], ["LRANGE", "0", "-1"], ["ZRANGE", "0", "-1", "WITHSCORES"],
            ["XRANGE", "-", "+"]);
}
