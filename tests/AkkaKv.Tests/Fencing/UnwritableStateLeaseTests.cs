using System.Reflection;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Host;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Tests.Persistence.Aof;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Fencing;

/// <summary>Tests which leases a sentinel grants while it cannot persist its state.</summary>
public sealed class UnwritableStateLeaseTests : IMailbox
{
    private static readonly LeaseRequest First = new("mymaster", "a", 1, 77, MonitorTestDriver.Master, IsDirect: true) { Epoch = 1 };

    private readonly List<LeaseGrant> _grants = [];
    private readonly Queue<PersistMonitorState> _writes = new();
    private readonly MasterMonitorDriver _driver;

    public UnwritableStateLeaseTests()
    {
        var monitor = new MonitorTestDriver(restored: new PersistedMasterState("mymaster", MonitorTestDriver.Master, 0, 0, "", 0, [], [], null)).Monitor;
        var links = new MasterMonitorConnections(this, DispatchProxy.Create<INetwork, NoOpDispatchProxy>(), tls: null, new TrafficCounters());
        _driver = new MasterMonitorDriver(
            monitor, links, this, () => 0, DispatchProxy.Create<IActorWorkScheduler, NoOpDispatchProxy>(), new ManualClockAndWorkers());
        Ask(First);
        FinishWrites();
        Assert.Single(_grants);
        _grants.Clear();

        _driver.Step(new SentinelResetRequested());
        _driver.OnNotPersisted(new StateNotPersisted("the disk is full"));
    }

    [Fact]
    public void The_master_keeps_its_lease()
    {
        Ask(First);

        Assert.True(Assert.Single(_grants).LengthMs > 0);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void Requests_beyond_a_plain_renewal_wait_for_the_disk(long epoch, bool establishes)
    {
        Ask(First with { Epoch = epoch, Establishes = establishes });
        Assert.Empty(_grants);

        FinishWrites();

        var grant = Assert.Single(_grants);
        Assert.Equal((epoch, establishes), (grant.Epoch, grant.IsEstablished));
    }

    [Fact]
    public void States_that_wait_share_one_write_of_the_newest()
    {
        Ask(First with { Epoch = 2 });
        Ask(First with { Epoch = 3 });
        _driver.OnPersisted(new StatePersisted(_writes.Dequeue().Ticket));
        Assert.Empty(_grants);

        var write = _writes.Dequeue();
        _driver.OnPersisted(new StatePersisted(write.Ticket));

        Assert.Equal(3, write.State.MasterEpoch.Number);
        Assert.Equal([2L, 3L], _grants.Select(grant => grant.Epoch));
    }

    void IMailbox.Post(object message)
    {
        if (message is LeaseGrant grant)
        {
            _grants.Add(grant);
        }
        else if (message is PersistMonitorState write)
        {
            _writes.Enqueue(write);
        }
    }

    private void Ask(LeaseRequest request) => _driver.OnLeaseMessage(new LeaseMessageForwarded(request, this));

    private void FinishWrites()
    {
        while (_writes.TryDequeue(out var write))
        {
            _driver.OnPersisted(new StatePersisted(write.Ticket));
        }
    }

    /// <summary>A network that never connects, and timers that never fire.</summary>
    public class NoOpDispatchProxy : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => null;
    }
}
