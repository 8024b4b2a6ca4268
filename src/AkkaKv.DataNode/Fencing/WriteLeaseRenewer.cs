using AkkaKv.Cluster;
using AkkaKv.DataNode.Durability;
using AkkaKv.Engine.Host;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Fencing;

/// <summary>Renews a master's lease with the sentinels, and tells the keyspace through the <see cref="WriteFence"/> until when it may write.</summary>
internal sealed class WriteLeaseRenewer(
    NodeSettings settings, WriteFence fence, SentinelMailboxes sentinels, IActorWorkScheduler turns, MachineServices machine, ILog log)
{
    private readonly HandoverRequester _handover = new(sentinels, turns);
    private readonly string _beacon = machine.Beacons?.Own ?? "";
    private WriteLease? _lease;
    private int _term;
    private bool _isDirect;
    private long? _firstAwaitedSince;
    private MasterWritePermission _right = MasterWritePermission.Granted;

    private long Now => machine.Clock.LeaseMs;

    /// <summary>Starts lease renewal. If the node held a lease before it rejoined the cluster, renewal continues from that lease.</summary>
    public void Start()
    {
        CheckDirectConnection();
        (_term, _lease) = fence.KeptLease;
        OnRoleChanged();
        Ask();
    }

    /// <summary>Saves the master's current lease, so that lease renewal can continue with it after the node has rejoined the cluster.</summary>
    public void Stop() => fence.KeptLease = (_term, _lease);

    /// <summary>Called when another sentinel becomes reachable: asks for the lease soon.</summary>
    public void OnSentinelFound()
    {
        _lease?.AskSoon(Now);
        Ask();
    }

    /// <summary>Called when the node has become a master, or has ceased to be a master.</summary>
    public void OnRoleChanged()
    {
        var reign = fence.Current;
        if (reign.Term == _term)
        {
            return;
        }

        if (_lease is { } former)
        {
            sentinels.TellAll(former.Return());
        }

        _term = reign.Term;
        _right = MasterWritePermission.Granted;
        _lease = null;
        _handover.End();
        if (!reign.IsMaster)
        {
            return;
        }

        _firstAwaitedSince = Now;
        var gateway = settings.Gateway;
        _lease = new WriteLease(
            settings.Replication.MasterName, reign.RunId, reign.Term, new HostPort(gateway.ReachableHost, gateway.ReachablePort), Now, reign.Epoch);
        Ask();
    }

    /// <summary>Handles a sentinel's answer to a lease request.</summary>
    public void OnGrant(LeaseGrant grant)
    {
        if (_lease is not { } lease)
        {
            return;
        }

        var due = lease.NextDeadline;
        lease.OnGrant(grant, Now);
        Publish(lease);

        // The sentinel's reply may have moved the next lease request earlier; if so, reschedule it.
        if (lease.NextDeadline < due)
        {
            ScheduleNext(lease);
        }
    }

    /// <summary>Asks the sentinels to record that the shard acknowledges writes by a quorum from now on.</summary>
    public void Establish()
    {
        if (_lease is not { Establishes: false } lease)
        {
            return;
        }

        lease.Establishes = true;
        lease.AskSoon(Now);
        Ask();
    }

    /// <inheritdoc cref="HandoverRequester.RequestReplacement"/>
    public void RequestReplacement()
    {
        if (_lease is { } lease)
        {
            _handover.RequestReplacement(lease);
        }
    }

    /// <summary>
    /// Asks the sentinels to fail this master over to a replica. Calls <paramref name="done"/> when the failover has completed or has proved impossible.
    /// </summary>
    public void HandOver(Action done) => _handover.Begin(_lease, done);

    private void Ask()
    {
        if (_lease is not { } lease)
        {
            return;
        }

        lease.IsDirect = _isDirect;
        if (lease.Ask(Now) is { } request)
        {
            sentinels.TellAll(request with { Beacon = _beacon, ClusterId = fence.ClusterId });
        }

        Publish(lease);
        ScheduleNext(lease);
    }

    private void ScheduleNext(WriteLease lease) => turns.SetDeadline(nameof(WriteLeaseRenewer), lease.NextDeadline, Now, Ask);

    private void Publish(WriteLease lease)
    {
        var now = Now;
        var quorum = lease.Epoch > 0 && now < lease.HeldUntil
            ? new QuorumLease(lease.Epoch, lease.IsEstablishedSomewhere(now), lease.IsEstablished(now))
            : fence.Quorum;
        var isNews = quorum != fence.Quorum;
        fence.Renew(_term, lease.HeldUntil, lease.RefusesFrom, lease.CountGrants(now), quorum, lease.SlotMap, lease.IsPaired);
        var right = fence.GetWritePermission();
        if (right == MasterWritePermission.Granted && _firstAwaitedSince is { } since)
        {
            _firstAwaitedSince = null;
            log.Info("This master got its first lease from a majority of the sentinels {0} ms after it became the master", now - since);
        }

        if (right == _right && !isNews)
        {
            return;
        }

        if (right == _right)
        {
            log.Debug("The lease has epoch {0}", quorum?.Epoch ?? 0);
        }
        else if (right == MasterWritePermission.Refused)
        {
            log.Warning(
                "This master gets no lease from a majority of the sentinels: writes are refused{0}. Check the sentinels and the network to them",
                lease.Epoch > 0 ? " unless its data nodes confirm it" : "");
        }
        else if (_right == MasterWritePermission.Refused && right == MasterWritePermission.Granted)
        {
            log.Info("A majority of the sentinels has granted this master a lease: writes are accepted again");
        }

        _right = right;

        // Notify the keyspace on a worker thread. Otherwise the keyspace would run inline on this thread, including all messages that reach it meanwhile, and
        // the lease would not be renewed.
        machine.Workers.Run(fence.NotifyPermissionChanged);
    }

    /// <summary>Checks whether the address that this node announces leads directly to this process, rather than through a proxy or NAT.</summary>
    private void CheckDirectConnection()
    {
        var gateway = settings.Gateway;
        if (gateway.AnnouncePort == 0 || gateway.AnnouncePort == gateway.Port || gateway.AnnouncePort == gateway.TlsPort)
        {
            machine.Network.IsOwnHost(gateway.ReachableHost, isOwn => turns.Post(() => _isDirect = isOwn));
        }
    }
}
