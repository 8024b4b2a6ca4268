using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

[Trait("Suite", "Long")]
public sealed class SearchSimulationTests
{
    [Theory]
    [InlineData(16001056)]
    [InlineData(16002019)]
    [InlineData(16003202)]
    public void Searches_equal_a_scan_through_random_moves_and_faults(ulong seed)
    {
        var outcome = ClusterSimulationRun.Run(seed, TraceLevel.None);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.True(outcome.Counts["compared searches"] > 50);
        Assert.Contains("moves that ended as 'success'", outcome.Counts);
    }
}
