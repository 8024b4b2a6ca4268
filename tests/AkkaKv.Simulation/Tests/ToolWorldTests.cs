using AkkaKv.Simulation.Backups.Worlds;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Tests;

[Trait("Suite", "Seeds")]
public sealed class ToolWorldTests
{
    [Theory]
    [InlineData(BackupPlan.Follow, 3013359, true)]
    [InlineData(BackupPlan.Create, 3010442, false)]
    [InlineData(BackupPlan.Copy, 3012896, false)]
    public void A_tool_keeps_its_promises_through_random_faults(string job, ulong seed, bool isRepeated)
    {
        var outcome = ClusterRun.Run(seed);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.Contains(job, outcome.Counts);
        if (isRepeated)
            Assert.Equal(outcome.Trace, ClusterRun.Run(seed).Trace);
    }
}
