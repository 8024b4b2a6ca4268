using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Tests;

[Trait("Suite", "Long")]
public sealed class ClusterTests
{
    /// <summary>Seeds that once failed. Code changes can alter what a seed simulates, so each bug found also has its own test.</summary>
    public static TheoryData<ulong> FormerFailures =>
    [
        .. PinnedSeeds.WithoutTools, 3000054, 3000168, 3003003, 3030013, 3030245, 5000135, 6000242, 6000285, 8000352, 8000377, 9000615,
        10000682, 10000691, 10000738, 10001299, 10001315, 12000293, 15, 41000021, 55000075, 59001009, 60000002, 60000060,
        60000074, 437867523537,
        653450643729, 1093966299496, 67000005, 69000019, 69000034, 8100069, 8100102, 8200046, 10210032, 10210059, 10220097, 122000012, 122001107,
    ];

    [Theory]
    [MemberData(nameof(FormerFailures))]
    public void A_cluster_violates_no_invariant_under_random_faults(ulong seed)
    {
        var outcome = ClusterSimulationRun.Run(seed, TraceLevel.None);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.True(outcome.Counts["acknowledged writes"] > 0);
    }
}
