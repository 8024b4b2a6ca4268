using AkkaKv.Proof.Fuzz;

namespace AkkaKv.Proof.Tests;

/// <summary>A short, deterministic fuzzing run for the regular test suite. It runs the corpus and a fixed sequence of inputs.</summary>
[Trait("Suite", "Slow")]
public sealed class FuzzSmokeTests
{
    private const int Seed = 20261121;

    [Theory]
    [InlineData("resp", 3_000)]
    [InlineData("rdb", 2_000)]
    [InlineData("hashtemplates", 2_000)]
    [InlineData("roaring", 1_000)]
    [InlineData("compressedrdb", 1_000)]
    [InlineData("rejson1", 2_000)]
    [InlineData("aof", 500)]
    [InlineData("dump", 10_000)]
    [InlineData("sketch", 5_000)]
    [InlineData("filter", 3_000)]
    [InlineData("json", 3_000)]
    [InlineData("vectorset", 3_000)]
    [InlineData("timeseries", 3_000)]
    [InlineData("array", 3_000)]
    [InlineData("aggregate", 2_000)]
    [InlineData("archive", 2_000)]
    [InlineData("replication", 10_000)]
    [InlineData("http", 1_000)]
    [InlineData("channels", 1_000)]
    [InlineData("hocon", 10_000)]
    [InlineData("query", 3_000)]
    [InlineData("schema", 3_000)]
    [InlineData("remoting", 5_000)]
    [InlineData("hello", 10_000)]
    [InlineData("searchpart", 2_000)]
    [InlineData("searchcommand", 2_000)]
    [InlineData("suggestions", 3_000)]
    [InlineData("acl", 1_000)]
    [InlineData("lua", 1_000)]
    [InlineData("jsonpath", 3_000)]
    [InlineData("vectorfilter", 3_000)]
    public void A_fixed_number_of_inputs_finds_nothing(string name, int inputs)
    {
        using IFuzzTarget target = FuzzTargets.Make(name);

        (_, FuzzFinding? finding) = FuzzLoop.Run(target, new FuzzInputs(target, Seed), count => count == inputs);

        Assert.True(finding is null, finding is null ? "" : $"{finding.What}\n{Convert.ToHexString(finding.Input)}");
    }

    [Fact]
    public void Every_fuzz_target_has_a_smoke_test() => Assert.Equal(
        FuzzTargets.Names.Order(),
        typeof(FuzzSmokeTests).GetMethod(nameof(A_fixed_number_of_inputs_finds_nothing))!
            .GetCustomAttributes(typeof(InlineDataAttribute), false).Cast<InlineDataAttribute>().SelectMany(data => data.GetData(null!))
            .Select(data => (string)data[0]).Order());
}
