using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;

namespace AkkaKv.Tests.Fencing;

/// <summary>Tests that a master keeps accepting writes after SENTINEL REMOVE has made the sentinels stop monitoring it.</summary>
public class UnmonitoredMasterLeaseGrantorTests
{
    private readonly UnmonitoredMasterLeaseGrantor _leases = new("s1", DeclaredVoters.Of("s1", "s2", "s3"));

    [Fact]
    public void A_sentinel_grants_a_lease_to_a_master_that_it_does_not_watch() =>
        Assert.Equal(new LeaseGrant("other", "a", 1, 7, "s1", 1_000, 2), _leases.On(Request("a"), 0));

    [Fact]
    public void Only_one_unwatched_node_has_the_lease_at_a_time()
    {
        _leases.On(Request("a"), 0);

        Assert.Null(_leases.On(Request("b"), 999));
        Assert.NotNull(_leases.On(Request("b"), 1_000));
        Assert.Null(_leases.On(Request("a"), 1_001));
        _leases.On(new LeaseReturned("other", "b", 1), 1_002);
        Assert.NotNull(_leases.On(Request("a"), 1_003));
    }

    private static LeaseRequest Request(string runId) => new("other", runId, 1, 7, new HostPort("10.0.0.1", 6379), IsDirect: true);
}
