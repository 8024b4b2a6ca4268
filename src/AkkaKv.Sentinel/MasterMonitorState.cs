using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Detection;
using AkkaKv.Sentinel.Election;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel;

/// <summary>
/// The state shared by the components of one <see cref="MasterMonitor"/>: the watched instances, the epochs and votes, the current time, and the effects
/// produced for the current input. It holds only data and small helpers; the logic is in the components.
/// </summary>
internal sealed class MasterMonitorState
{
    private const int TimelinesMax = 32;

    private AnnounceMaster? _lastAnnouncement;
    private int _lastLinkNumber;
    private ulong _randomState;

    public MasterMonitorState(SentinelIdentity identity, MasterSettings settings, SentinelTimings timings, DeclaredVoters? voters, long now, ulong seed)
    {
        Identity = identity;
        Settings = settings;
        Timings = timings;
        Voters = voters is null ? new DiscoveredVoters(this) : voters;
        Now = now;
        StartedAt = now;
        _randomState = seed;
        Outbox = new SentinelOutbox();
        DownTimeout = new AdaptiveDownTimeout(this);
        Master = new WatchedMaster(this, settings.Address);
    }

    public SentinelIdentity Identity { get; set; }

    public MasterSettings Settings { get; set; }

    public bool SettingsAreRunTime { get; set; }

    public SentinelTimings Timings { get; set; }

    public IVoters Voters { get; }

    public IProcessLivenessBeacons? Beacons { get; set; }

    /// <summary>The time at which the monitor is handling its current input, in monotonic milliseconds.</summary>
    public long Now { get; set; }

    /// <inheritdoc cref="MasterMonitor.IsSaveLate"/>
    public bool IsSaveLate { get; set; }

    /// <summary>When <see cref="IsSaveLate"/> was last true; null if it never was.</summary>
    public long? SaveLateAt { get; set; }

    /// <summary>By how many milliseconds the monitor's time is ahead of the host's clock; see <see cref="PauseExcludingClock.AheadMs"/>.</summary>
    public long AheadOfHostMs { get; set; }

    public long StartedAt { get; }

    /// <inheritdoc cref="MasterMonitor.InheritedLeaseMs"/>
    public long? InheritedLeaseMs { get; set; }

    /// <summary>Whether the monitor continues the work of former voters, so that a silent master is not one that is still starting.</summary>
    public bool HasTakenOver => InheritedLeaseMs is not null;

    /// <summary>Whether the monitor has started only recently, and has had no answer from the master yet.</summary>
    public bool AwaitsFirstContact => Master.Link.LastOkReplyAt is null && Now - StartedAt < Timings.FirstContactMs;

    public SentinelOutbox Outbox { get; set; }

    /// <summary>How long an instance may be silent before it counts as down: down-after-milliseconds, or longer while replies are usually late.</summary>
    public AdaptiveDownTimeout DownTimeout { get; }

    public WatchedMaster Master { get; set; }

    /// <summary>The known replicas, in order of discovery.</summary>
    public List<WatchedReplica> Replicas { get; } = [];

    /// <summary>The known sentinels, in order of discovery.</summary>
    public List<PeerSentinel> Peers { get; } = [];

    public long CurrentEpoch { get; set; }

    public string Leader { get; set; } = "";

    public long LeaderEpoch { get; set; }

    public long ConfigEpoch { get; set; }

    /// <summary>This sentinel started without state, and may have voted in epochs that it does not remember.</summary>
    public bool MayHaveForgotten { get; set; }

    /// <summary>
    /// The address, as this sentinel knows it, of the node that holds this sentinel's lease grant or may still hold one from before the sentinel restarted.
    /// </summary>
    public HostPort? LeaseHolder { get; set; }

    /// <summary>Whether this sentinel may have granted the write lease before it restarted, to a node that it cannot identify.</summary>
    public bool HasUnknownLeaseHolder { get; set; }

    /// <summary>
    /// When this sentinel last saved or restored a state that records a lease grant to a node other than the master; null if the saved state has no such grant.
    /// </summary>
    public long? PromisedElsewhereSince { get; set; }

    /// <summary>The last master epoch granted in a shard with a quorum, and the master that got it.</summary>
    public MasterEpoch MasterEpoch { get; set; } = MasterEpoch.None;

    public bool InTilt { get; set; }

    /// <summary>SENTINEL SIMULATE-FAILURE's flags: 1 crash after being elected, 2 after the promotion.</summary>
    public int SimulatedFailures { get; set; }

    public int LiveVotingPeers => Peers.Count(peer => peer.IsVoter && !peer.IsDown);

    /// <summary>The votes a leader needs: a majority of the voters, and at least the quorum.</summary>
    public int NeededVotes => Math.Max(Settings.Quorum, Voters.Majority);

    /// <summary>The interval between hellos when nothing changes: short enough that a silent peer is noticed within down-after.</summary>
    public long HelloPeriodMs => Math.Clamp(Settings.DownAfterMs / 4, 20, Timings.PublishPeriodMs);

    /// <summary>The interval between PINGs to an instance.</summary>
    public long PingPeriodMs => Math.Clamp(Settings.DownAfterMs / 5, 10, Timings.PingPeriodMs);

    /// <summary>
    /// The next time at which periodic work is due, aligned to the host's clock, which all monitors share; see <see cref="PeriodicWorkAligner"/>.
    /// </summary>
    public long NextPeriodicAt(long last, long periodMs) => PeriodicWorkAligner.After(last - AheadOfHostMs, periodMs) + AheadOfHostMs;

    /// <summary>
    /// The replica that this sentinel has promoted in its current failover. It is set only until the sentinel's configuration names that replica as the master.
    /// </summary>
    public WatchedReplica? NewMaster { get; set; }

    /// <summary>The master address that clients are given.</summary>
    public HostPort CurrentAddress => NewMaster?.Address ?? Master.Address;

    /// <summary>
    /// The master and its replicas. The array is cached until they change, because the monitor iterates over it several times for every input.
    /// </summary>
    public WatchedInstance[] Instances
    {
        get
        {
            var isSame = field.Length == Replicas.Count + 1 && field[0] == Master;
            for (var index = 1; isSame && index < field.Length; index++)
            {
                isSame = field[index] == Replicas[index - 1];
            }

            return isSame ? field : field = [Master, .. Replicas];
        }
    } = [];

    /// <summary>Whether the master, all replicas and all other sentinels are up, and this sentinel is not in TILT mode.</summary>
    public bool IsAllUp => !InTilt && !Master.IsDown && !Replicas.Exists(replica => replica.IsDown) && !Peers.Exists(peer => peer.IsDown);

    /// <summary>Maps each instance's host name to the IP address at which the instance was last reached.</summary>
    public Dictionary<string, string> ReachedHosts { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns an instance's address as it is reported to clients, which may have an IP address in place of the host name. Sentinels and nodes keep using the
    /// host name among themselves.
    /// </summary>
    public HostPort Shown(HostPort address) =>
        Identity.ReportsIpAddresses && ReachedHosts.TryGetValue(address.Host, out var reached) ? address with { Host = reached } : address;

    public WatchedReplica? FindReplica(HostPort address) => Replicas.Find(replica => replica.Address == address);

    public PeerSentinel? FindPeer(string id) => Peers.Find(peer => peer.Id == id);

    /// <summary>Adds a replica that was not known before.</summary>
    public void AddReplica(HostPort address)
    {
        if (address == Master.Address || FindReplica(address) is not null)
        {
            return;
        }

        var replica = new WatchedReplica(this, address);
        Replicas.Add(replica);
        Event(SentinelEventSeverity.Notice, "+slave", replica.Details);
        Persist();
    }

    public int NextLinkNumber() => ++_lastLinkNumber;

    /// <summary>The last failovers that this sentinel ran, oldest first, for SENTINEL TIMELINE.</summary>
    public List<FailoverTimeline> Timelines { get; } = [];

    /// <summary>Publishes an event about this master. As in Redis, warnings also run the notification-script.</summary>
    public void Event(SentinelEventSeverity level, string channel, string message)
    {
        Outbox.Add(new PublishEvent(level, channel, message));
        // As in Redis, TILT events do not run the notification script, because they concern the sentinel and not a master.
        if (level == SentinelEventSeverity.Warning && Settings.NotificationScript is { } script && channel is not ("+tilt" or "-tilt"))
        {
            Outbox.Add(new RunUserScript([script, channel, message]));
        }
    }

    /// <summary>Runs the client-reconfig-script for a change of master.</summary>
    /// <param name="isLeader">Whether this sentinel leads the failover, rather than having learned of it from another sentinel.</param>
    /// <param name="from">The old master's address.</param>
    /// <param name="to">The new master's address.</param>
    public void RunClientReconfigScript(bool isLeader, HostPort from, HostPort to)
    {
        if (Settings.ClientReconfigScript is not { } script)
        {
            return;
        }

        (from, to) = (Shown(from), Shown(to));
        // The script's arguments, as documented in Redis's sentinel.conf: <master-name> <role> <state> <from-ip> <from-port> <to-ip> <to-port>. The state is
        // always "start".
        Outbox.Add(new RunUserScript(
            [script, Settings.Name, isLeader ? "leader" : "observer", "start", from.Host, Text(from.Port), to.Host, Text(to.Port)]));
    }

    /// <summary>Adds a finished failover's timeline to this monitor's history, and emits an effect so that the sentinel process records it too.</summary>
    public void Record(FailoverTimeline timeline)
    {
        if (Timelines.Count == TimelinesMax)
        {
            Timelines.RemoveAt(0);
        }

        Timelines.Add(timeline with { AheadOfHostMs = AheadOfHostMs });
        Outbox.Add(new RecordFailoverTimeline(timeline));
    }

    /// <summary>Announces the master to routers and data nodes, unless the same address and config epoch were already announced last time.</summary>
    public void Announce(HostPort address)
    {
        var announcement = new AnnounceMaster(Settings.Name, address, ConfigEpoch);
        if (announcement == _lastAnnouncement)
        {
            return;
        }

        _lastAnnouncement = announcement;
        Outbox.Add(announcement);
    }

    public void Persist()
    {
        var state = Snapshot();
        PromisedElsewhereSince = state.HasPromisedElsewhere ? Now : null;
        Outbox.Add(new PersistMasterState(state));
    }

    /// <summary>The state to persist. After a promotion it names the promoted replica as master, in case this process crashes.</summary>
    public PersistedMasterState Snapshot() => new(
        Settings.Name,
        CurrentAddress,
        ConfigEpoch,
        CurrentEpoch,
        Leader,
        LeaderEpoch,
        [.. Instances.Select(instance => instance.Address).Where(address => address != CurrentAddress)],
        [.. Peers.Select(peer => new KnownSentinel(peer.Id, peer.Address))],
        SettingsAreRunTime ? Settings : null)
    {
        MayHaveForgotten = MayHaveForgotten,
        IsConfirmed = ConfigEpoch > 0 || Master.IsConfirmed,
        MasterEpoch = MasterEpoch,
        HasPromisedElsewhere = HasUnknownLeaseHolder || (LeaseHolder is { } holder && holder != CurrentAddress),
    };

    /// <summary>Ends the process if SENTINEL SIMULATE-FAILURE has selected this step of the failover.</summary>
    public void CrashIfSimulated(int flag)
    {
        if ((SimulatedFailures & flag) == 0)
        {
            return;
        }

        Outbox.Add(new WriteLog(SentinelEventSeverity.Warning, "Sentinel CRASH because of SENTINEL simulate-failure"));
        Outbox.Add(new CrashProcess());
    }

    private static string Text(int number) => number.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>A number in [0, limit), reproducible from the seed (SplitMix64).</summary>
    public long Jitter(long limit)
    {
        _randomState += 0x9E3779B97F4A7C15;
        var mixed = _randomState;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        mixed ^= mixed >> 31;
        return limit <= 0 ? 0 : (long)(mixed % (ulong)limit);
    }
}
