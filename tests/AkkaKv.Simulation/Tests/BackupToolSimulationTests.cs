using AkkaKv.Simulation.Backups.Worlds;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Tests;

[Trait("Suite", "Long")]
public sealed class BackupToolSimulationTests
{
    [Theory]
    [InlineData(BackupSimulationOptions.Follow, 3013359, true)]
    [InlineData(BackupSimulationOptions.Follow, 76000020, false)]
    [InlineData(BackupSimulationOptions.Create, 3010442, false)]
    [InlineData(BackupSimulationOptions.Copy, 3012896, false)]
    public void A_tool_violates_no_invariant_under_random_faults(string job, ulong seed, bool isRepeated)
    {
        var outcome = ClusterSimulationRun.Run(seed);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.Contains(job, outcome.Counts);
        if (isRepeated)
        {
            Assert.Equal(outcome.Trace, ClusterSimulationRun.Run(seed).Trace);
        }
    }

    [Fact]
    public void A_restored_backup_has_the_documents_filters_and_sketches_of_its_source()
    {
        var outcome = ClusterSimulationRun.Run(15001998, TraceLevel.None);

        Assert.True(outcome.Violation is null, outcome.Describe());
        Assert.Contains("targets with equal data", outcome.Counts);
        Assert.All(Enum.GetValues<ModuleWorkloadKind>().Where(kind => kind < ModuleWorkloadKind.VectorSet),
            kind => Assert.True(outcome.Counts[$"writes of {kind}"] > 10));
    }
}
