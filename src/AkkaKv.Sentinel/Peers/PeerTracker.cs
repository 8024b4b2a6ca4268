using AkkaKv.Protocol;
using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Roles;

namespace AkkaKv.Sentinel.Peers;

/// <summary>
/// Tracks the other sentinels: discovers them, processes their hellos (presence, epoch, configuration, down report), and sends its own hello on every change
/// and periodically.
/// </summary>
internal sealed class PeerTracker(
    MasterMonitorState monitor, VoterState votes, FailoverStateMachine failover, ElectionSchedule schedule, MasterAddressSwitcher configuration,
    LeaseGrantor leases)
{
    /// <summary>The interval between an elected leader's hellos, in milliseconds. Its peers start no election while they receive them.</summary>
    public const long LeadingHelloPeriodMs = 100;

    private SentinelHello? _lastSent;
    private long _lastSentAt;
    private long _disputeLoggedAt = long.MinValue / 2;
    private AddressSet _replicas = AddressSet.Empty;

    public long NextDeadline => _lastSent is null ? monitor.Now : monitor.NextPeriodicAt(_lastSentAt, PeriodMs);

    /// <summary>Hello messages are sent together with the PINGs, so that a sentinel wakes up only once for both.</summary>
    private long PeriodMs => failover.Phase == FailoverPhase.Leading
        ? Math.Min(LeadingHelloPeriodMs, monitor.HelloPeriodMs)
        : Math.Min(monitor.PingPeriodMs, monitor.HelloPeriodMs);

    /// <summary>Registers a sentinel that was found by gossip or has sent a hello.</summary>
    public PeerSentinel? Register(string id, HostPort address)
    {
        if (id == monitor.Identity.Id)
        {
            return null;
        }

        if (monitor.FindPeer(id) is { } known)
        {
            if (known.Address != address)
            {
                known.Address = address;
                monitor.Event(
                    SentinelEventSeverity.Notice, "+sentinel-address-switch", $"{monitor.Master.Details} ip {address.Host} port {address.Port} for {id}");
                monitor.Persist();
            }
            return known;
        }
        if (monitor.Voters.AreDiscovered)
        {
            ForgetFormer(address);
        }
        else
        {
            ForgetDuplicate(id, address);
        }

        var peer = new PeerSentinel(monitor, id, address);
        monitor.Peers.Add(peer);
        monitor.Event(SentinelEventSeverity.Notice, "+sentinel", peer.Details);
        monitor.Persist();
        // Send the newly discovered sentinel our hello message right away.
        monitor.Outbox.Add(new SendToPeerSentinel(id, Hello()));
        return peer;
    }

    public void OnHello(SentinelHello hello)
    {
        Confirm(hello);
        if (Register(hello.SenderId, hello.SenderAddress) is not { } peer)
        {
            return;
        }

        peer.HeardAt = monitor.Now;
        peer.ReturnedAt = peer.Hello is not null && monitor.Now - peer.HelloAt > Math.Max(1_000, 4 * peer.HelloPeriodMs) ? monitor.Now : peer.ReturnedAt;
        peer.Hello = hello;
        peer.HelloAt = monitor.Now;
        if (hello.Phase == FailoverPhase.None)
        {
            peer.CandidacyHeardAt = null;
        }

        peer.Leader = hello.Leader;
        peer.LeaderEpoch = hello.LeaderEpoch;
        votes.AdoptEpoch(hello.CurrentEpoch);
        if (monitor.MasterEpoch.After(hello.MasterEpoch) is var epoch && epoch != monitor.MasterEpoch)
        {
            monitor.MasterEpoch = epoch;
            monitor.Persist();
        }

        if (hello.ConfigEpoch > monitor.ConfigEpoch)
        {
            Adopt(hello, peer);
        }
        else if (hello.ConfigEpoch < monitor.ConfigEpoch)
        {
            monitor.Outbox.Add(new SendToPeerSentinel(peer.Id, Hello()));
        }
        else if (hello.MasterAddress != monitor.CurrentAddress)
        {
            WarnOfMasterConflict(hello, peer);
        }
        else
        {
            AddReplicas(hello);
        }

        YieldTo(hello);
    }

    /// <summary>
    /// Adopts a newer master address and config epoch reported by a data node, which matters if all sentinels have lost their state. The address is ignored
    /// unless this sentinel already monitors that node, because the shard may have been recreated on other nodes.
    /// </summary>
    public void OnNewerConfiguration(NewerConfigurationReported recalled)
    {
        if (recalled.ConfigEpoch <= monitor.ConfigEpoch || failover.IsRunning || schedule.ActiveLeader() is not null)
        {
            return;
        }

        votes.AdoptEpoch(recalled.ConfigEpoch);
        if (!monitor.Instances.Any(instance => instance.Address == recalled.Master))
        {
            return;
        }

        monitor.ConfigEpoch = recalled.ConfigEpoch;
        if (recalled.Master == monitor.Master.Address)
        {
            monitor.Persist();
            return;
        }

        // Do not save the config epoch yet: switching to the new master saves both together. Saved alone, the new epoch would be paired with the old master
        // after a crash.
        schedule.Reset();
        monitor.RunClientReconfigScript(isLeader: false, monitor.Master.Address, recalled.Master);
        configuration.SwitchTo(recalled.Master);
    }

    /// <summary>Handles another sentinel's notice that it is about to stand for election as failover leader.</summary>
    public void OnNotice(ElectionCandidacyAnnouncement notice)
    {
        if (monitor.FindPeer(notice.SenderId) is not { } peer)
        {
            return;
        }

        peer.HeardAt = monitor.Now;
        peer.CandidacyHeardAt = monitor.Now;
    }

    /// <summary>
    /// Sends this sentinel's hello message to its peers if the message has changed or its period has elapsed. Call it after handling each event.
    /// </summary>
    public void SendHelloIfDue()
    {
        ForgetReplaced();
        var hello = Hello();
        if (hello == _lastSent && monitor.Now < NextDeadline)
        {
            return;
        }

        _lastSent = hello;
        _lastSentAt = monitor.Now;
        monitor.Outbox.Add(new BroadcastToSentinels(hello));
    }

    private SentinelHello Hello() => new(
        monitor.Settings.Name,
        monitor.Identity.Id,
        monitor.Identity.Address,
        monitor.CurrentEpoch,
        monitor.CurrentAddress,
        monitor.ConfigEpoch,
        // Do not report the master as down while this sentinel is in TILT mode, when its judgement is unreliable, or while it cannot vote yet, when the report
        // would only cause elections that fail.
        monitor.Master.IsDown && !monitor.InTilt && !leases.IsWaitingForLeaseExpiry && monitor.CurrentAddress == monitor.Master.Address,
        monitor.Leader,
        monitor.LeaderEpoch,
        failover.Phase,
        failover.IsRunning ? failover.Epoch : 0)
    {
        Successor = failover.Promoted?.Address,
        Replicas = ConnectedReplicas(),
        MasterEpoch = monitor.MasterEpoch,
        EndedRunId = leases.EndedRunId,
    };

    /// <summary>
    /// The replicas that this sentinel is connected to. The set is rebuilt only when it changes, because it is part of the hello message, which is checked for
    /// changes after every event.
    /// </summary>
    private AddressSet ConnectedReplicas()
    {
        var count = 0;
        var isSame = true;
        foreach (var instance in monitor.Instances)
        {
            if (!IsConnectedReplica(instance))
            {
                continue;
            }

            count++;
            isSame &= _replicas.Contains(instance.Address);
        }
        if (!isSame || count != _replicas.Addresses.Count)
        {
            _replicas = new AddressSet(monitor.Instances.Where(IsConnectedReplica).Select(instance => instance.Address));
        }

        return _replicas;
    }

    private bool IsConnectedReplica(WatchedInstance instance) =>
        instance.Address != monitor.CurrentAddress && instance is { IsDown: false, RefreshedAt: not null, Link.IsUp: true };

    /// <summary>Adopts a peer's master configuration that was decided in a later epoch.</summary>
    private void Adopt(SentinelHello hello, PeerSentinel peer)
    {
        failover.Abandon("superseded");
        var isShared = monitor.ConfigEpoch > 0 || monitor.Master.IsConfirmed;
        monitor.ConfigEpoch = hello.ConfigEpoch;
        if (hello.MasterAddress == monitor.Master.Address)
        {
            monitor.Persist();
            return;
        }
        monitor.Event(SentinelEventSeverity.Warning, "+config-update-from", peer.Details);
        schedule.Reset();
        monitor.RunClientReconfigScript(isLeader: false, monitor.Master.Address, hello.MasterAddress);
        configuration.SwitchTo(hello.MasterAddress, keepsFormer: isShared);
    }

    private void AddReplicas(SentinelHello hello)
    {
        foreach (var address in hello.Replicas.Addresses)
        {
            monitor.AddReplica(address);
        }
    }

    /// <summary>Marks the master as confirmed if another sentinel names it too, which rules out a local configuration mistake.</summary>
    private void Confirm(SentinelHello hello)
    {
        if (monitor.Master.IsConfirmed || hello.SenderId == monitor.Identity.Id || hello.MasterAddress != monitor.Master.Address)
        {
            return;
        }

        monitor.Master.IsConfirmed = true;
        // Save that the master's address is confirmed, unless that is redundant. After a failover the master counts as confirmed anyway, and if the confirming
        // sentinel is new, discovering it saves the state.
        if (monitor.ConfigEpoch == 0 && monitor.FindPeer(hello.SenderId) is not null)
        {
            monitor.Persist();
        }
    }

    /// <summary>
    /// Warns that two sentinels name different masters in the same config epoch, which happens only if they were configured with different addresses. Unlike
    /// Redis, which is silent, this repeats the warning until a failover or the nodes' reported roles settle the conflict.
    /// </summary>
    private void WarnOfMasterConflict(SentinelHello hello, PeerSentinel peer)
    {
        if (monitor.Now - _disputeLoggedAt < 10_000)
        {
            return;
        }

        _disputeLoggedAt = monitor.Now;
        monitor.Outbox.Add(new WriteLog(
            SentinelEventSeverity.Warning,
            $"Sentinel {peer.Id} names {hello.MasterAddress} as the master of '{monitor.Settings.Name}', but this one names "
            + $"{monitor.CurrentAddress}, both in config epoch {hello.ConfigEpoch}: compare the declared addresses."));
    }

    /// <summary>
    /// Aborts this sentinel's failover if another sentinel is leading one in a newer epoch, unless this sentinel has already seen its chosen replica promoted.
    /// </summary>
    private void YieldTo(SentinelHello hello)
    {
        if (hello.Phase == FailoverPhase.Leading
            && failover.IsRunning
            && failover.State < FailoverState.ReconfigureReplicas
            && hello.FailoverEpoch > failover.Epoch)
        {
            failover.Abort("-failover-abort-superseded");
        }
    }

    /// <summary>
    /// Removes any known sentinel at the address of a new one, as Redis does; used when the voters are discovered rather than configured. The old entry would
    /// never be marked down, because the new sentinel answers its PINGs.
    /// </summary>
    private void ForgetFormer(HostPort address)
    {
        while (monitor.Peers.Find(peer => peer.Address == address) is { } former)
        {
            monitor.Peers.Remove(former);
            monitor.Event(SentinelEventSeverity.Notice, "+sentinel-invalid-addr", former.Details);
        }
    }

    /// <summary>Removes the known sentinels that are marked down at the given address, because a sentinel with a new id has taken their place.</summary>
    private void ForgetDuplicate(string id, HostPort address)
    {
        while (monitor.Peers.Find(peer => peer.Address == address && peer.IsDown) is { } gone)
        {
            monitor.Peers.Remove(gone);
            monitor.Event(
                SentinelEventSeverity.Notice, "-dup-sentinel", $"{monitor.Master.Details} #duplicate of {address.Host}:{address.Port} or {id}");
        }
    }

    /// <summary>
    /// Removes the old entry of a sentinel that came back under a new id before it was marked down. Otherwise it would be listed as down for ever.
    /// </summary>
    private void ForgetReplaced()
    {
        if (monitor.Peers.Find(peer => !peer.IsDown && monitor.Peers.Exists(gone => gone.IsDown && gone.Address == peer.Address)) is not { } present)
        {
            return;
        }

        ForgetDuplicate(present.Id, present.Address);
        monitor.Persist();
    }
}
