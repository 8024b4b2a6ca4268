using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

public sealed class DeterminismTests
{
    [Theory]
    [InlineData(2)]
    [Trait("Suite", "Long")]
    public void Another_seed_gives_the_same_trace_too(ulong seed) => The_same_seed_gives_the_same_trace(seed);

    [Theory]
    [InlineData(1)]
    public void The_same_seed_gives_the_same_trace(ulong seed)
    {
        var (first, second) = (ClusterSimulationRun.Run(seed, TraceLevel.Messages), ClusterSimulationRun.Run(seed, TraceLevel.Messages));

        Assert.True(first.Violation is null, first.Describe());
        Assert.Equal(first.Trace, second.Trace);
        Assert.Equal(first.Counts, second.Counts);
    }
}
