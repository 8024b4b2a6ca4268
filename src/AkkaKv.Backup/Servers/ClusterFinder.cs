using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// Finds the masters of a cluster from any of its addresses. It remembers the nodes that it discovers and asks all of them at once, so that it depends neither
/// on the first address nor on the view of a former master. Calls may overlap.
/// </summary>
internal sealed class ClusterFinder(JobEventLoop loop, ServerConnectionOptions access)
{
    /// <summary>How long to wait for other nodes to contradict the cluster layout that one node has reported.</summary>
    private const long GraceMs = 300;

    private const long ForgetAfterMs = 600_000;
    private const long ListenIntervalMs = 60_000;

    /// <summary>A node that needs TLS closes every connection unanswered. One that is killed does so too, but not in this many lookups in a row.</summary>
    private const int UnansweredLookupsMax = 5;

    private readonly List<DiscoveredClusterNode> _contacts =
    [
        new(access.Address, new NodeClusterReportReader(loop, access, access.Address) { MayBeSentinel = true }),
        .. access.OtherAddresses.Select(other => new DiscoveredClusterNode(other, new NodeClusterReportReader(loop, access, other))),
    ];

    private readonly UnshardedMasterSelector _single = new(access.Address);
    private readonly ShardMasterSelector _shards = new();
    private string _masterName = access.MasterName;
    private string _clusterId = "";
    private ClusterLayout? _last;
    private long _listenAtMs = long.MinValue;
    private int _unansweredLookups;

    /// <summary>Makes one attempt to find the cluster's layout. Throws a transient <see cref="BackupException"/> while there is no master.</summary>
    public async Task<ClusterLayout> FindAsync(CancellationToken stop)
    {
        var round = new ClusterLayoutLookup(new EventLoopConditionVariable(loop));
        var (deadlineMs, askAgainAtMs) = (long.MaxValue, loop.NowMs + GraceMs);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            foreach (var contact in _contacts.Except(round.Asked).ToList())
            {
                round.Asked.Add(contact);
                round.Pending.Add(contact);
                _ = AskAsync(contact, round, stop);
            }

            var views = round.Asked.Select(round.Views.GetValueOrDefault).OfType<NodeClusterReport>().ToList();
            if (Choose(views, isFinal: round.Pending.Count == 0, out var master) is { } layout && (_last is not null || IsServed(layout, views)))
            {
                deadlineMs = Math.Min(deadlineMs, loop.NowMs + GraceMs);
                if (loop.NowMs >= deadlineMs || round.Pending.TrueForAll(contact => contact.IsSlow))
                {
                    round.Pending.ForEach(contact => contact.IsSlow = true);
                    return Remember(layout, master, views, stop);
                }

                await round.Changed.WaitAsync(deadlineMs - loop.NowMs, stop);
            }
            else if (round.Pending.Count == 0)
            {
                var failure = Explain(round, views);

                // Until the cluster's layout is found, a reported cluster id cannot be trusted: the node may have been started with another cluster's data
                // directory.
                if (_last is null)
                {
                    _clusterId = "";
                }

                throw failure;
            }
            else if (!await round.Changed.WaitAsync(askAgainAtMs - loop.NowMs, stop))
            {
                // While one node has not answered, query the others again. The silent node may be a frozen master that is being replaced by a failover.
                askAgainAtMs = loop.NowMs + GraceMs;
                foreach (var contact in round.Asked.Where(round.Views.ContainsKey))
                {
                    _ = AskAsync(contact, round, stop);
                }
            }
        }
    }

    /// <summary>
    /// The first layout found determines the cluster id, so it must come from a master that serves clients. A master without a write lease may have lost its
    /// disk, or may be using another cluster's data directory.
    /// </summary>
    private static bool IsServed(ClusterLayout layout, List<NodeClusterReport> views) =>
        views.Exists(node => (!node.LacksLease || node.ServesWithoutLease) && layout.Masters.Any(master => master.Address == node.Address));

    private async Task AskAsync(DiscoveredClusterNode contact, ClusterLayoutLookup round, CancellationToken stop)
    {
        try
        {
            var view = round.Views[contact] = await contact.Probe.AskAsync(_masterName, stop);
            contact.IsSlow = false;
            Learn(view);
        }
        catch (Exception e)
        {
            round.Views.Remove(contact);
            round.Failures[contact] = e as BackupException
                ?? new BackupException(BackupFailureKind.Unreachable, $"{contact.Address} has given no usable answer: {e.Message}");
        }

        round.Pending.Remove(contact);
        round.Changed.Notify();
    }

    private bool IsOurs(NodeClusterReport node)
    {
        if (_clusterId.Length > 0 && node.ClusterId.Length > 0)
        {
            return node.ClusterId == _clusterId;
        }

        // Handle a sharded AkkaKv node that reports only a placeholder as its cluster id. A new cluster gets its real id only after all its sentinels have
        // contacted each other.
        if (node.IsSharded && node.Info["cluster_id"].Length > 0)
        {
            return _clusterId.Length == 0 && _last is not { IsSharded: false } && (_last is null or { HasCheckpoints: true } || _shards.Knows(node));
        }

        if (node.IsSharded)
        {
            return _clusterId.Length == 0 && (_shards.Knows(node) || (_last is null && node.Address == access.Address));
        }

        return _last is null || node.IsSentinel || _single.Knows(node);
    }

    private void Learn(NodeClusterReport view)
    {
        // A new AkkaKv cluster that had no cluster id at the last lookup may since have got an id, and a master that we do not know yet. So accept a report
        // with a new cluster id if it comes from the address that the user gave.
        var awaitsId = _clusterId.Length == 0 && _last is { HasCheckpoints: true, IsSharded: false };
        if (!IsOurs(view) && (view.Address != access.Address || view.IsSharded || (view.ClusterId != _clusterId && !awaitsId)))
        {
            return;
        }

        if (_clusterId.Length == 0 && _last is null or { HasCheckpoints: true })
        {
            _clusterId = view.ClusterId;
        }

        foreach (var peer in view.Peers)
        {
            Add(peer, isSentinel: false);
        }

        foreach (var sentinel in view.Sentinels)
        {
            Add(sentinel, isSentinel: true);
        }
    }

    private void Add(HostPort address, bool isSentinel)
    {
        if (!CopyPorts.IsValid(address.Port) || address.Host.Length == 0)
        {
            return;
        }

        var contact = _contacts.Find(known => known.Address == address);
        if (contact is null)
        {
            _contacts.Add(contact = new DiscoveredClusterNode(address, new NodeClusterReportReader(loop, access, address) { MayBeSentinel = isSentinel })
            {
                IsSentinel = isSentinel,
            });
        }

        contact.LastMentionedAtMs = loop.NowMs;
    }

    private ClusterLayout? Choose(List<NodeClusterReport> views, bool isFinal, out NodeClusterReport? master)
    {
        master = null;
        if (_last?.IsSharded ?? views.Exists(node => node.IsSharded || node.MapVersion > 0))
        {
            var nodes = views.FindAll(node => node.IsSharded && IsOurs(node));
            var masters = _shards.Choose(nodes);
            var serving = views.FindAll(node => masters.Exists(shard => shard.Address == node.Address));
            return serving.Count > 0 && serving.TrueForAll(IsOurs)
                ? new ClusterLayout(masters, serving.TrueForAll(node => node.HasCheckpoints), IsSharded: true, _clusterId)
                : null;
        }

        if (_last is null && views.Exists(node => node.IsDataNode) && views[0] is { IsSentinel: true, Masters.Count: > 1 } sentinel)
        {
            throw new BackupException(BackupFailureKind.Usage,
                $"The sentinel at {sentinel.Address} watches several masters. Name one of them: {string.Join(", ", sentinel.Masters.Select(one => one.Name))}");
        }

        master = _single.Choose(views.FindAll(node => !ClusterIds.Conflict(node.ClusterId, _clusterId) && node.Masters.Count <= 1), isFinal);
        if (master is null)
        {
            return null;
        }

        var name = _last?.Masters[0].Shard ?? (master.HasCheckpoints ? master.ShardName : "master");
        return new ClusterLayout([new ShardMaster(name, master.Address, SlotSet.All)], master.HasCheckpoints, IsSharded: false, master.ClusterId);
    }

    private ClusterLayout Remember(ClusterLayout layout, NodeClusterReport? master, List<NodeClusterReport> views, CancellationToken stop)
    {
        _last = layout;
        foreach (var shard in layout.Masters)
        {
            Add(shard.Address, isSentinel: false);
        }

        if (master is not null)
        {
            _single.Remember(master, views);
            Learn(master);
            if (views[0] is { IsSentinel: true, Masters: [var watched] })
            {
                _masterName = watched.Name;
            }

            if (!master.HoldsLease && loop.NowMs >= _listenAtMs)
            {
                _listenAtMs = loop.NowMs + ListenIntervalMs;
                _ = SentinelDiscoveryClient.ListenAsync(loop, access, master.Address, OnSentinelHello, stop);
            }
        }

        _contacts.RemoveAll(contact => contact.Address != access.Address && loop.NowMs - contact.LastMentionedAtMs > ForgetAfterMs);
        return layout;
    }

    private void OnSentinelHello(HostPort sentinel, string masterName)
    {
        if (_masterName.Length == 0)
        {
            _masterName = masterName;
        }

        if (_masterName == masterName)
        {
            Add(sentinel, isSentinel: true);
        }
    }

    private BackupException Explain(ClusterLayoutLookup round, List<NodeClusterReport> views)
    {
        var failures = round.Asked.Where(contact => !contact.IsSentinel).Select(round.Failures.GetValueOrDefault).OfType<BackupException>().ToList();

        // Report a permanent error, such as a refused login, only on the first lookup or if none of the cluster's own data nodes has answered. Otherwise the
        // error may come from another cluster's server at a reused address.
        if (failures.Find(failure => !failure.IsTransient) is { } refusal && (_last is null || !views.Exists(node => node.IsDataNode && IsOurs(node))))
        {
            return refusal;
        }

        if (views.Count == 0 && failures.Count > 0)
        {
            return failures[0];
        }

        if (_last is null && views is [{ IsRouter: true, HasCheckpoints: false, Peers: [] }])
        {
            return new BackupException(BackupFailureKind.Usage,
                $"{access.Address} is the router of an earlier release, which does not name its masters. Give the address of a data node or a sentinel");
        }

        var mayNeedTls = failures.Count > 0 && failures.TrueForAll(failure => failure.Message.Contains("needs TLS", StringComparison.Ordinal));
        _unansweredLookups = mayNeedTls ? _unansweredLookups + 1 : 0;

        // The router has just reached a master, so waiting would not help.
        var hasCertificate = access.Tls is { Settings.CertFile.Length: > 0 };
        if (_last is null && !hasCertificate && access.Routers is null && views is [{ IsRouter: true, Peers: [var peer, ..] }]
            && _unansweredLookups >= UnansweredLookupsMax)
        {
            return new BackupException(BackupFailureKind.Usage,
                $"The data nodes behind {access.Address} take only TLS, with a client certificate. Give the address of one, such as {peer}, "
                    + "and the options for the certificate files");
        }

        var reasons = views.Where(node => !IsOurs(node)).Select(node => $"{node.Address} is not known to belong to this cluster")
            .Concat(failures.Select(failure => failure.Message))
            .DefaultIfEmpty("no node serves as a master at present");
        return new BackupException(BackupFailureKind.Unreachable, $"No master was found through {access.Address}: {string.Join("; ", reasons.Take(3))}");
    }

    private sealed class DiscoveredClusterNode(HostPort address, NodeClusterReportReader probe)
    {
        public HostPort Address => address;

        public NodeClusterReportReader Probe => probe;

        public bool IsSentinel { get; init; }

        public long LastMentionedAtMs { get; set; }

        /// <summary>Whether the node failed to answer before a lookup of the cluster's layout ended, and has not answered since.</summary>
        public bool IsSlow { get; set; }
    }

    private sealed record ClusterLayoutLookup(EventLoopConditionVariable Changed)
    {
        public List<DiscoveredClusterNode> Asked { get; } = [];

        public List<DiscoveredClusterNode> Pending { get; } = [];

        public Dictionary<DiscoveredClusterNode, NodeClusterReport> Views { get; } = [];

        public Dictionary<DiscoveredClusterNode, BackupException> Failures { get; } = [];
    }
}
