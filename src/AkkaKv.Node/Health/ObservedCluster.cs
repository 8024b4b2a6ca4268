using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>The state of the cluster for health checks, merged from the reports of all sentinels.</summary>
internal sealed class ObservedCluster
{
    /// <summary>
    /// How long another sentinel may be silent and still count as up: twice the longest interval between hello messages. The <c>down-after</c> setting may be
    /// much longer.
    /// </summary>
    private const long PeerSilenceMaxMs = 4_000;

    public ObservedCluster(HealthCheckInput facts)
    {
        Views = facts.Views.Any(view => view.Self.Id.Length > 0)
            ? [.. facts.Views.Where(view => view.Self.Id.Length > 0).OrderBy(view => view.Self.Name, StringComparer.Ordinal)]
            : facts.Views;
        Newest = Views.MaxBy(view => (view.MapVersion, view.Masters.Length));
        Shards = Newest is null && facts is { Own.Data: { } data, ShardName: { } name }
            ? [ObservedShard.FromNodeInfo(name, facts.Address.ToString(), data.Info)]
            : [.. Views.SelectMany(view => view.Masters).GroupBy(master => master.Name).Select(Choose).OrderBy(shard => shard.Name.Length)
                .ThenBy(shard => shard.Name, StringComparer.Ordinal)];
        Sentinels = FindSentinels();
        var roster = Views.FirstOrDefault(view => view.Roster.Length > 0)?.Roster ?? facts.Own.Sentinel?.Process.Roster ?? [];
        Roster = [.. roster.OrderBy(machine => machine.Host.Length).ThenBy(machine => machine.Host, StringComparer.Ordinal)];
        HasRoster = facts.IsMachine || Roster.Count > 0;
        HasRotatedToken = facts.HasRotatedToken;
        Machines = Newest is null ? [] : [.. Roster.Select(machine => new ObservedMachine(machine, this))];
        if (HasRoster)
        {
            ShareDiskStalls();
        }
    }

    /// <summary>
    /// The cluster state as reported by each sentinel. Reports from sentinels that run an older release are used only if there are no others.
    /// </summary>
    public IReadOnlyList<SentinelOutlook> Views { get; }

    /// <summary>The sentinel view with the newest slot map; null if no sentinel has answered.</summary>
    public SentinelOutlook? Newest { get; }

    public IReadOnlyList<ObservedShard> Shards { get; }

    public IReadOnlyList<ObservedSentinel> Sentinels { get; }

    /// <summary>Whether the cluster is one of <c>akkakv start</c>.</summary>
    public bool HasRoster { get; }

    /// <inheritdoc cref="HealthCheckInput.HasRotatedToken"/>
    public bool HasRotatedToken { get; }

    /// <summary>The roster of a voter, or else of the machine that is asked; empty if neither has one.</summary>
    public IReadOnlyList<MachineOutlook> Roster { get; }

    /// <summary>The machines of the roster; empty if no voter has answered, because their state is then unknown.</summary>
    public IReadOnlyList<ObservedMachine> Machines { get; }

    /// <summary>The addresses of the data nodes that a sentinel reaches, and that lack its version of the catalog.</summary>
    public IEnumerable<string> CatalogLaggards => Views.SelectMany(view => view.CatalogLaggards).Select(node => node.Address).Distinct();

    /// <summary>The address of a running sentinel, for use in the commands that health checks suggest to the operator.</summary>
    public string? SentinelAddress => Sentinels.FirstOrDefault(sentinel => sentinel.IsUp)?.Process.Address;

    /// <summary>The sentinels that vote on a shard, including those that are down.</summary>
    public List<ObservedSentinel> VotersOf(ObservedShard shard) => Sentinels.Any(sentinel => sentinel.IsDeclared)
        ? [.. Sentinels.Where(sentinel => sentinel.IsDeclared)]
        : [.. Sentinels.Where(sentinel => shard.Outlook.Sentinels.Any(peer => KeyOf(peer) == sentinel.Process.Id))];

    /// <summary>
    /// How many running sentinels could still fail without making a failover impossible. Sentinels for which <paramref name="isLost"/> returns true count as
    /// failed already.
    /// </summary>
    public int CountSpareVotes(ObservedShard shard, Func<ObservedSentinel, bool>? isLost = null)
    {
        var voters = VotersOf(shard);
        return voters.Count(voter => voter.IsUp && isLost?.Invoke(voter) != true) - Math.Max(shard.Outlook.Quorum, (voters.Count / 2) + 1);
    }

    private static string KeyOf(PeerOutlook peer) => peer.Id ?? peer.Address;

    /// <summary>
    /// Gives every report the latest INFO that any sentinel has of each node, so that two old ones cannot outvote the news of a restart. The ages stay,
    /// because they tell which sentinels hear the node.
    /// </summary>
    private static IEnumerable<MasterOutlook> ShareLatestInfo(IEnumerable<MasterOutlook> views)
    {
        var answers = views.SelectMany(view => view.Nodes).Where(HasInfo).ToLookup(node => node.Address);
        return views.Select(view => view with { Nodes = [.. view.Nodes.Select(node => HasInfo(node) ? WithLatestInfo(node) : node)] });

        static bool HasInfo(InstanceOutlook node) => !string.IsNullOrEmpty(node.Info);

        InstanceOutlook WithLatestInfo(InstanceOutlook node) =>
            node with { Info = answers[node.Address].Prepend(node).MinBy(answer => answer.InfoAgeMs)!.Info };
    }

    /// <summary>
    /// Chooses which sentinel's report on a shard to show. The reports that name the newest master are sorted by how healthy the shard looks, and the median is
    /// taken (of two reports, the worse). This keeps one isolated sentinel from making the shard look dead.
    /// </summary>
    private ObservedShard Choose(IEnumerable<MasterOutlook> views)
    {
        var ranked = ShareLatestInfo(views.GroupBy(view => view.Epoch).MaxBy(group => group.Key)!).Select(view => new ObservedShard(view))
            .OrderByDescending(shard => (shard.Master.State == ProcessState.Ok, shard.Nodes.Count(node => node.State == ProcessState.Ok))).ToList();
        var chosen = ranked[ranked.Count / 2];
        var slots = (Array.Find(Newest!.Masters, master => master.Name == chosen.Name) ?? chosen.Outlook).Slots;
        chosen.Slots = slots is null ? null : ObservedShard.ParseSlots(slots);
        return chosen;
    }

    /// <summary>The copies of a machine have one disk, but a copy notices a stall only when its shard writes.</summary>
    private void ShareDiskStalls()
    {
        var copies = Shards.SelectMany(shard => shard.Nodes).Where(node => node.IsResponding).ToList();
        var stalled = copies.Where(copy => copy.IsDiskStalled).Select(copy => CopyPorts.MachineOf(copy.Address)).ToHashSet();
        copies.ForEach(copy => copy.IsDiskStalled = stalled.Contains(CopyPorts.MachineOf(copy.Address)));
    }

    private List<ObservedSentinel> FindSentinels()
    {
        var peers = Views.SelectMany(view => view.Masters).SelectMany(master => master.Sentinels).ToLookup(KeyOf);
        var answered = Views.Select(view => view.Self).Where(self => self.Id.Length > 0).ToList();
        var declared = Views.SelectMany(view => view.Voters).OrderByDescending(voter => voter.Address.Length > 0).ToList();
        var known = answered.Concat(declared).Concat(peers.Select(peer => new ProcessOutlook(peer.Key, peer.First().Address, "", "")));
        return [.. known.DistinctBy(process => process.Id).OrderBy(process => process.Name, StringComparer.Ordinal).Select(process => new ObservedSentinel(
            process.Address.Length > 0 ? process : process with { Address = peers[process.Id].FirstOrDefault()?.Address ?? "" },
            IsUp: answered.Contains(process) || peers[process.Id].Any(peer => peer is { IsDown: false, SilentMs: <= PeerSilenceMaxMs }),
            IsDeclared: declared.Exists(voter => voter.Id == process.Id)))];
    }
}

/// <summary>A sentinel, and whether it is one of <c>sentinel.voters</c>.</summary>
internal sealed record ObservedSentinel(ProcessOutlook Process, bool IsUp, bool IsDeclared);
