using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;

namespace AkkaKv.Tests.Fencing;

/// <summary>Tests the rules by which a sentinel grants epoch numbers to the successive masters of a shard with a quorum.</summary>
public sealed class MasterEpochTests
{
    [Fact]
    public void Each_epoch_is_granted_only_once()
    {
        MasterEpoch given = MasterEpoch.None.After(Ask("a", 3));
        Assert.True(given.Allows(Ask("a", 3)));
        Assert.False(given.Allows(Ask("b", 3)));
        Assert.False(given.Allows(Ask("a", 3) with { Term = 2 }));
        Assert.False(given.Allows(Ask("b", 2)));
        Assert.True(given.Allows(Ask("b", 4)));
    }

    [Fact]
    public void A_master_without_an_epoch_is_allowed_until_writes_were_acknowledged_with_a_quorum()
    {
        MasterEpoch given = MasterEpoch.None.After(Ask("a", 1));
        Assert.True(given.Allows(Ask("b", 0)));
        Assert.False(given.After(Ask("a", 1) with { Establishes = true }).Allows(Ask("b", 0)));
    }

    [Fact]
    public void A_newer_master_does_not_erase_the_record_that_writes_were_acknowledged()
    {
        MasterEpoch established = MasterEpoch.None.After(Ask("a", 1) with { Establishes = true });
        MasterEpoch heard = MasterEpoch.None.After(Ask("b", 2));
        Assert.Equal(heard with { IsEstablished = true }, established.After(heard));
        Assert.Equal(heard with { IsEstablished = true }, heard.After(established.After(heard)));
        Assert.Equal(heard, heard.After(established));
    }

    [Fact]
    public void Accepted_data_loss_makes_every_sentinel_forget_that_writes_were_acknowledged()
    {
        MasterEpoch established = MasterEpoch.None.After(Ask("a", 1) with { Establishes = true });
        MasterEpoch afterLoss = established.AfterLoss();
        Assert.False(afterLoss.IsEstablished);
        Assert.Equal(afterLoss, established.After(afterLoss));
        Assert.Equal(afterLoss, afterLoss.After(established));
    }

    private static LeaseRequest Ask(string runId, long epoch) => new("mymaster", runId, 1, 0, new HostPort("10.0.0.1", 7001), IsDirect: true) { Epoch = epoch };
}
