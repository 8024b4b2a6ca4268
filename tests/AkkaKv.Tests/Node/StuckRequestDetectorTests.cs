using AkkaKv.Cluster;
using AkkaKv.DataNode;

namespace AkkaKv.Tests.Node;

/// <summary>Tests which request a busy master names to the routers.</summary>
public sealed class StuckRequestDetectorTests
{
    [Theory]
    [InlineData(30_000, 100)]
    [InlineData(3_000, 20)]
    [InlineData(0, 10)]
    public void A_request_is_named_before_its_master_is_replaced_and_again_later(long stuckAfterMs, int checks)
    {
        var detector = new StuckRequestDetector(stuckAfterMs, intervalMs: 50);

        var named = Enumerable.Range(0, checks + 15).Where(_ => detector.Check((7, 3)) == new StuckRequestNotice(7, 3)).ToList();

        Assert.Equal([checks, checks + 10], named);
    }

    [Fact]
    public void No_request_of_a_long_queue_is_named()
    {
        var detector = new StuckRequestDetector(stuckAfterMs: 30_000, intervalMs: 50);
        Assert.All(Enumerable.Range(0, 1_000), check => Assert.Null(detector.Check((7, check / 90))));
    }
}
