using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>Runs each master's monitor in an actor of its own.</summary>
internal interface IMasterMonitorHost
{
    /// <summary>Starts an actor for one master. The monitor is created inside that actor.</summary>
    IMailbox Start(string masterName, Func<MasterMonitor> create);

    /// <summary>Stops a monitor's actor permanently.</summary>
    void Stop(IMailbox monitor);
}

/// <summary>The masters that a sentinel watches, with their monitors and each monitor's last report.</summary>
internal sealed class WatchedMasters(
    SentinelIdentityAndSettings profile, SentinelPeers peers, SentinelStateJournal journal, IMasterMonitorHost host, MachineServices machine)
{
    private readonly SortedDictionary<string, WatchedMasterEntry> _entries = new(StringComparer.Ordinal);
    private readonly HashSet<string> _withoutMaster = new(StringComparer.Ordinal);
    private readonly Dictionary<HostPort, string> _shardNames = [];
    private ILookup<HostPort, string>? _namesByNode;

    /// <summary>The summaries of the watched masters, ordered by name.</summary>
    public IReadOnlyList<MasterSummary> Masters => [.. _entries.Values.Select(entry => entry.Summary)];

    /// <summary>The latest announced address of each master.</summary>
    public IEnumerable<AnnounceMaster> Announcements => _entries.Values.Select(entry => entry.Announcement).OfType<AnnounceMaster>();

    /// <summary>The mailboxes of the actors that monitor the sentinel's masters, ordered by master name.</summary>
    public IEnumerable<IMailbox> Monitors => _entries.Values.Select(entry => entry.Monitor);

    /// <summary>The names of the masters that are watched or ever were.</summary>
    public IEnumerable<string> RememberedNames => _entries.Keys.Concat(journal.State.Removed);

    /// <summary>The monitor of a master; null if it is not watched.</summary>
    public IMailbox? Find(string masterName) => _entries.GetValueOrDefault(masterName)?.Monitor;

    /// <summary>The last summary from a master's monitor; null if it is not watched.</summary>
    public MasterSummary? SummaryOf(string masterName) => _entries.GetValueOrDefault(masterName)?.Summary;

    /// <summary>The latest announced address of one master; null if there is none.</summary>
    public AnnounceMaster? AnnouncementOf(string masterName) => _entries.GetValueOrDefault(masterName)?.Announcement;

    /// <summary>Whether the sentinel's saved state records that an operator has removed the given master.</summary>
    public bool IsRemoved(string masterName) => journal.State.IsRemovedByOperator(masterName);

    /// <summary>Begins to watch a master that is declared in the configuration or is already in the sentinel's saved state.</summary>
    /// <param name="settings">The master's settings.</param>
    /// <param name="inheritedLeaseMs">See <see cref="MasterMonitor.InheritedLeaseMs"/>.</param>
    public void WatchDeclared(MasterSettings settings, long? inheritedLeaseMs = null)
    {
        // Clients may ask for the master before its monitor has reported.
        var address = journal.State.Find(settings.Name) is { ConfigEpoch: > 0 } elected ? elected.Address : settings.Address;
        var summary = new MasterSummary(settings.Name, "ok", address, 0, 1, 0, false);
        _entries[settings.Name] = new WatchedMasterEntry(settings, Start(settings, inheritedLeaseMs), summary, null);
        _namesByNode = null;
    }

    /// <summary>Begins to watch a new master, and adds it to the sentinel's saved state.</summary>
    public void Watch(MasterSettings settings) => Watch(settings, PersistedMasterState.New);

    /// <summary>Begins to watch a shard, which continues from its former epochs if the sentinel had dissolved it. Returns whether it had.</summary>
    public bool WatchShard(MasterSettings settings)
    {
        var wasDissolved = journal.State.FindDissolved(settings.Name) is not null;
        Watch(settings, journal.State.StateForJoiningShard);
        return wasDissolved;
    }

    /// <summary>Stops watching a master, and removes it from the sentinel's saved state.</summary>
    public void Unwatch(string masterName) => Unwatch(masterName, journal.State.Without);

    /// <summary>Stops watching a shard that has no slots, and keeps its epochs.</summary>
    public void Dissolve(string shardName) => Unwatch(shardName, journal.State.WithDissolved);

    /// <summary>Sends a message to every monitor.</summary>
    public void TellAll(object message)
    {
        foreach (var entry in _entries.Values)
        {
            entry.Monitor.Post(message);
        }
    }

    /// <summary>
    /// Sends a message to the monitors that know a data node. If none does, it goes to all, because the node may be known under another address.
    /// </summary>
    /// <param name="node">The address of the data node that the message concerns.</param>
    /// <param name="master">The master that the data node follows; null if it follows none.</param>
    /// <param name="news">The message for the monitors.</param>
    public void TellAbout(HostPort node, HostPort? master, SentinelInput news)
    {
        // If the node's shard is known, send the message only to that shard's monitor. The node's master may have moved to another shard, whose monitor would
        // mistake the node for one of its replicas.
        if (_shardNames.GetValueOrDefault(node) is { Length: > 0 } shardName)
        {
            Find(shardName)?.Post(news);
            return;
        }

        var isKnown = false;
        foreach (var name in master is { } followed
            ? NamesAt(node).Union(NamesAt(followed).Where(name => _entries[name].Summary.NodeAddress == followed))
            : NamesAt(node))
        {
            isKnown = true;
            _entries[name].Monitor.Post(news);
        }

        if (!isKnown)
        {
            TellAll(news);
        }
    }

    /// <summary>Records a data node's shard, and notifies the monitors of other shards that it is no longer their replica or master.</summary>
    /// <param name="node">The data node's address.</param>
    /// <param name="masterName">The node's shard; empty if it has none.</param>
    /// <param name="view">
    /// Provides the slot map. A shard that owns no hash slots and is not due to receive any needs no new master, because it is about to be removed.
    /// </param>
    public void RecordShard(HostPort node, string masterName, ClusterView view)
    {
        _shardNames[node] = masterName;
        foreach (var name in NamesAt(node))
        {
            var entry = _entries[name];
            if (name != masterName && entry.Summary.ReplicaAddresses.Contains(node))
            {
                entry.Monitor.Post(new ReplicaRemoved(node, IsElsewhere: true));
            }

            if (entry.Summary.NodeAddress != node)
            {
                continue;
            }

            if (name != masterName && view.HasOrAwaitsSlots(name))
            {
                _withoutMaster.Add(name);
                entry.Monitor.Post(new MasterAssignmentReported(node, IsElsewhere: true));
            }
            else if (_withoutMaster.Remove(name))
            {
                entry.Monitor.Post(new MasterAssignmentReported(node, IsElsewhere: false));
            }
        }
    }

    /// <summary>Forgets the shard of a data node that has stopped reporting.</summary>
    public void Forget(HostPort node) => _shardNames.Remove(node);

    /// <summary>Stores the updated summary of a watched master, as reported by that master's monitor.</summary>
    public void Update(MasterSummary summary)
    {
        if (_entries.GetValueOrDefault(summary.Name) is { } entry)
        {
            _entries[summary.Name] = entry with { Summary = summary };
        }

        _namesByNode = null;
    }

    /// <summary>Stores the new address of a watched master.</summary>
    public void Update(AnnounceMaster announcement)
    {
        if (_entries.GetValueOrDefault(announcement.MasterName) is { } entry)
        {
            _entries[announcement.MasterName] = entry with { Announcement = announcement };
        }
    }

    /// <summary>Replaces a monitor that has failed. Returns false if it was stopped on purpose.</summary>
    public bool Replace(IMailbox dead)
    {
        var entry = _entries.Values.FirstOrDefault(watched => watched.Monitor.Equals(dead));
        if (entry is null)
        {
            return false;
        }

        _entries[entry.Settings.Name] = entry with { Monitor = Start(entry.Settings, inheritedLeaseMs: null) };
        return true;
    }

    /// <summary>
    /// The names of the watched masters that have the given data node as their master or as a replica. The lookup is indexed, because every node reports every
    /// second and a scan each time would be quadratic.
    /// </summary>
    private IEnumerable<string> NamesAt(HostPort node) => (_namesByNode ??= _entries
        .SelectMany(entry => entry.Value.Summary.ReplicaAddresses.Addresses.Union([entry.Value.Summary.NodeAddress]),
            (entry, address) => (Address: address, Name: entry.Key))
        .ToLookup(pair => pair.Address, pair => pair.Name))[node];

    private void Watch(MasterSettings settings, Func<MasterSettings, PersistedMasterState> initialState)
    {
        var defaults = profile.MasterDefaults;
        var complete = profile.Logins.ForMaster(settings.Name).ApplyTo(settings with
        {
            ParallelSyncs = defaults.ParallelSyncs,
            MasterRebootDownAfterMs = defaults.MasterRebootDownAfterMs,
            StuckAfterMs = defaults.StuckAfterMs,
            NotificationScript = defaults.NotificationScript,
            ClientReconfigScript = defaults.ClientReconfigScript,
            CommandNames = defaults.CommandNames,
            TrustHardEvidence = defaults.TrustHardEvidence,
            AuthUser = defaults.AuthUser,
            ConfiguredPasswordMark = defaults.ConfiguredPasswordMark,
        });
        journal.Change(journal.State.With(initialState(complete)));
        WatchDeclared(complete);
    }

    private void Unwatch(string masterName, Func<string, SentinelState> remainingState)
    {
        if (!_entries.Remove(masterName, out var entry))
        {
            return;
        }

        _namesByNode = null;
        entry.Monitor.Post(new MonitoringEnded(IsRemoved: true));
        host.Stop(entry.Monitor);
        journal.Change(remainingState(masterName));
    }

    private IMailbox Start(MasterSettings master, long? inheritedLeaseMs)
    {
        // The master's monitor is constructed on another thread, so copy all the mutable state that it needs now.
        var (identity, timings) = (profile.Identity, profile.Timings);
        var remembered = journal.State.Find(master.Name) ?? SentinelConfiguration.InitialMasterState(profile.Settings, master.Name);
        var login = profile.Logins.ForMaster(master.Name);
        master = login.ApplyTo(master);
        if (remembered?.RunTimeSettings is { } changed)
        {
            remembered = remembered with { RunTimeSettings = login.ApplyTo(changed) };
        }

        var seed = (ulong)machine.Random.Next(int.MaxValue);
        var monitor = host.Start(
            master.Name,
            () => new MasterMonitor(identity, master, timings, profile.Voters, remembered, machine.Clock.SentinelMs(), seed)
            {
                Beacons = machine.Beacons,
                InheritedLeaseMs = inheritedLeaseMs,
                HasRoster = profile.HasRoster,
            });
        foreach (var peer in peers.Found)
        {
            monitor.Post(peer);
        }

        return monitor;
    }

    private sealed record WatchedMasterEntry(MasterSettings Settings, IMailbox Monitor, MasterSummary Summary, AnnounceMaster? Announcement);
}
