using AkkaKv.Cluster;
using AkkaKv.Router;

namespace AkkaKv.Tests.Router;

public sealed class MasterTrackerTests
{
    private static readonly MasterAddress Old = new("10.0.0.1", 6379, 3);
    private static readonly MasterAddress Recent = new("10.0.0.2", 6379, 4);

    private readonly MasterTracker _choice = new();

    [Fact]
    public void The_newer_configuration_wins_in_any_order_of_arrival()
    {
        Assert.True(_choice.OnReport(Old, 0));
        Assert.True(_choice.OnReport(Recent, 1));
        for (var now = 2_000; now < 60_000; now += 1_000)
        {
            Assert.False(_choice.OnReport(Old, now));
            Assert.False(_choice.OnReport(Recent, now + 1));
        }
        Assert.Equal(Recent, _choice.Current);
    }

    [Fact]
    public void A_configuration_that_no_sentinel_reports_any_more_is_replaced_by_an_older_one()
    {
        _choice.OnReport(Recent, 0);

        Assert.False(_choice.OnReport(Old, MasterChanged.IgnoreOlderEpochsMs - 1));
        Assert.True(_choice.OnReport(Old, MasterChanged.IgnoreOlderEpochsMs));

        Assert.Equal(Old, _choice.Current);
    }
}
