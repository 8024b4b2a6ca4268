using System.Net;
using Akka.Actor;
using AkkaKv.Node;
using AkkaKv.Sentinel;
using AkkaKv.Settings;

namespace AkkaKv.Actors.SentinelNode;

/// <summary>The watched masters of a sentinel: their monitors, what they look like from outside, and what is set for all of them.</summary>
/// <param name="myId">This sentinel's id.</param>
/// <param name="start">Starts the monitor of a master.</param>
/// <param name="stop">Stops it for good.</param>
/// <param name="journal">The memory.</param>
/// <param name="defaults">What SENTINEL MONITOR adds to what it is given.</param>
/// <param name="initialOptions">The options at the start.</param>
/// <param name="scripts">Users' scripts that run or wait.</param>
/// <param name="optionsChanged">Told of options that SENTINEL CONFIG SET changed.</param>
/// <param name="machine">The clock and the name service.</param>
internal sealed class SentinelMasters(
    string myId,
    Func<MasterSettings, IActorRef> start,
    Action<IActorRef> stop,
    SentinelStateJournal journal,
    MasterSettings defaults,
    SentinelOptions initialOptions,
    SentinelScripts scripts,
    Action<SentinelOptions> optionsChanged,
    Machine machine)
    : ISentinelDirectory
{
    private readonly SortedDictionary<string, WatchedEntry> _entries = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public string MyId => myId;

    /// <inheritdoc/>
    public IReadOnlyList<MasterSummary> Masters => [.. _entries.Values.Select(entry => entry.Summary)];

    /// <inheritdoc/>
    public SentinelTimings Timings { get; private set; } = new()
    {
        DefaultDownAfterMs = defaults.DownAfterMs,
        DefaultFailoverTimeoutMs = defaults.FailoverTimeoutMs,
    };

    /// <inheritdoc/>
    public SentinelOptions Options { get; private set; } = initialOptions;

    /// <inheritdoc/>
    public int SimulatedFailures { get; private set; }

    /// <inheritdoc/>
    public long NowMs => machine.Clock.SentinelMs();

    /// <summary>Says what is about to happen.</summary>
    public Func<IReadOnlyList<string>> Planner { get; set; } = () => [];

    /// <inheritdoc/>
    public IReadOnlyList<string> Plan => Planner();

    /// <inheritdoc/>
    public IReadOnlyList<ScriptJob> Scripts => scripts.Jobs;

    /// <summary>Where the masters are, newest decision of each.</summary>
    public IEnumerable<AnnounceMaster> Announcements => _entries.Values.Select(entry => entry.Announcement).OfType<AnnounceMaster>();

    /// <summary>The monitors of all masters, by their names.</summary>
    public IReadOnlyList<IActorRef> Monitors => [.. _entries.Values.Select(entry => entry.Monitor)];

    /// <summary>The monitor of a master; null when it is not watched.</summary>
    public IActorRef? Find(string masterName) => _entries.GetValueOrDefault(masterName)?.Monitor;

    /// <summary>Begins to watch without remembering it: the master is declared, or remembered already.</summary>
    public void WatchDeclared(MasterSettings settings)
    {
        var summary = new MasterSummary(settings.Name, "ok", settings.Address, 0, 1, 0, false);
        _entries[settings.Name] = new WatchedEntry(settings, start(settings), summary, null);
    }

    /// <inheritdoc/>
    public void Watch(MasterSettings settings)
    {
        var complete = settings with
        {
            ParallelSyncs = defaults.ParallelSyncs,
            MasterRebootDownAfterMs = defaults.MasterRebootDownAfterMs,
            StuckAfterMs = defaults.StuckAfterMs,
            NotificationScript = defaults.NotificationScript,
            ClientReconfigScript = defaults.ClientReconfigScript,
            CommandNames = defaults.CommandNames,
            TrustHardEvidence = defaults.TrustHardEvidence,
            AuthUser = defaults.AuthUser,
            AuthPassword = defaults.AuthPassword,
        };
        var remembered = new MasterState(complete.Name, complete.Address, 0, 0, "", 0, [], [], complete);
        journal.Change(journal.State.With(remembered));
        WatchDeclared(complete);
    }

    /// <inheritdoc/>
    public void Unwatch(string masterName)
    {
        if (!_entries.Remove(masterName, out var entry))
            return;
        entry.Monitor.Tell(new WatchEnded(IsRemoved: true));
        stop(entry.Monitor);
        journal.Change(journal.State.Without(masterName));
    }

    /// <inheritdoc/>
    public void Reset(string masterName) => Find(masterName)?.Tell(new ResetRequested());

    /// <inheritdoc/>
    public void ChangeTimings(SentinelTimings timings)
    {
        Timings = timings;
        scripts.Change(timings);
        TellAll(new TimingsChanged(timings));
    }

    /// <inheritdoc/>
    public void ChangeOptions(SentinelOptions options)
    {
        Options = options;
        journal.Change(journal.State with { Options = options });
        optionsChanged(options);
    }

    /// <inheritdoc/>
    public void SimulateFailures(int flags)
    {
        SimulatedFailures = flags;
        TellAll(new FailuresSimulated(flags));
    }

    /// <inheritdoc/>
    public string? Flush() => journal.Write();

    /// <inheritdoc/>
    public bool CanExecute(string path) => ExecutableFiles.Has(machine.Disk, path);

    /// <inheritdoc/>
    /// <remarks>As in Redis, the command waits for the name service if names are allowed.</remarks>
    public bool CanResolve(string host) => IPAddress.TryParse(host, out _) || (Options.ResolveHostnames && machine.Network.CanResolve(host));

    /// <summary>Tells every monitor.</summary>
    public void TellAll(SentinelInput input)
    {
        foreach (var entry in _entries.Values)
            entry.Monitor.Tell(input);
    }

    /// <summary>Tells the monitors whom news of a data node concerns. Of one that none of them knows all are told, because it may be known under another address.</summary>
    /// <param name="node">The node.</param>
    /// <param name="master">The master that it follows; null: none.</param>
    /// <param name="news">What it has to say.</param>
    public void TellAbout(InstanceAddress node, InstanceAddress? master, SentinelInput news)
    {
        var isKnown = false;
        foreach (var (monitor, summary) in _entries.Values.Select(entry => (entry.Monitor, entry.Summary)))
        {
            if (summary.NodeAddress != node && summary.NodeAddress != master && !summary.ReplicaAddresses.Contains(node))
                continue;
            isKnown = true;
            monitor.Tell(news);
        }

        if (!isKnown)
            TellAll(news);
    }

    /// <summary>A data node belongs to this shard, and is no replica in any other.</summary>
    /// <param name="node">The node.</param>
    /// <param name="masterName">Its shard; empty: it has none.</param>
    public void Settle(InstanceAddress node, string masterName)
    {
        foreach (var (name, entry) in _entries)
        {
            if (name != masterName && entry.Summary.ReplicaAddresses.Contains(node))
                entry.Monitor.Tell(new ReplicaDismissed(node, IsElsewhere: true));
        }
    }

    /// <summary>A monitor looks different now.</summary>
    public void Update(MasterSummary summary)
    {
        if (_entries.GetValueOrDefault(summary.Name) is { } entry)
            _entries[summary.Name] = entry with { Summary = summary };
    }

    /// <summary>A master is elsewhere now.</summary>
    public void Update(AnnounceMaster announcement)
    {
        if (_entries.GetValueOrDefault(announcement.MasterName) is { } entry)
            _entries[announcement.MasterName] = entry with { Announcement = announcement };
    }

    /// <summary>A monitor died of an error: another one takes its place. False when it was stopped on purpose.</summary>
    public bool Replace(IActorRef dead)
    {
        var entry = _entries.Values.FirstOrDefault(watched => watched.Monitor.Equals(dead));
        if (entry is null)
            return false;
        _entries[entry.Settings.Name] = entry with { Monitor = start(entry.Settings) };
        return true;
    }

    private sealed record WatchedEntry(MasterSettings Settings, IActorRef Monitor, MasterSummary Summary, AnnounceMaster? Announcement);
}
