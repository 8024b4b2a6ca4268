using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Local;

namespace AkkaKv.EndToEnd.Tests.Local;

/// <summary>Tests when the start-up of a local cluster counts as failed, given a timeout of one minute without progress.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class StartStallDetectorTests
{
    private readonly StalledStartupDetector _patience = new(TimeSpan.FromSeconds(60));

    [Fact]
    public void A_process_that_does_nothing_for_a_minute_has_failed()
    {
        Assert.False(IsOver(1, 5, 0.5));
        Assert.False(IsOver(60, 5, 0.6));
        Assert.True(IsOver(62, 5, 0.6));
    }

    [Fact]
    public void A_topology_that_keeps_logging_is_not_considered_stalled()
    {
        for (var seconds = 0; seconds < 600; seconds += 30)
        {
            Assert.False(IsOver(seconds, seconds, 0));
        }
    }

    [Fact]
    public void A_process_that_gets_little_CPU_time_is_not_considered_stalled()
    {
        for (var seconds = 1; seconds < 90; seconds++)
        {
            Assert.False(IsOver(seconds, 0, seconds * 0.1));
        }
    }

    [Fact]
    public void A_process_that_spins_without_progress_has_failed()
    {
        var seconds = 0;
        while (!IsOver(seconds, 0, seconds))
        {
            seconds++;
        }

        Assert.InRange(seconds, 61, 80);
    }

    private bool IsOver(double seconds, long progress, double processorSeconds) =>
        _patience.IsStalled(TimeSpan.FromSeconds(seconds), progress, TimeSpan.FromSeconds(processorSeconds));
}
