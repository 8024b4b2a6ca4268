using AkkaKv.Simulation.Backups.Worlds;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Tests;

public sealed class ToolWorldTests
{
    [Theory]
    [InlineData(BackupPlan.Follow, 3013359)]
    [InlineData(BackupPlan.Create, 3010442)]
    [InlineData(BackupPlan.Copy, 3012896)]
    public void A_tool_keeps_its_promises_through_random_faults_and_gives_the_same_trace_twice(string job, ulong seed)
    {
        var outcome = ClusterRun.Run(seed);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.Contains(job, outcome.Counts);
        Assert.Equal(outcome.Trace, ClusterRun.Run(seed).Trace);
    }
}
