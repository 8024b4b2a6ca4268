using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>
/// The bootstrap of a manually created cluster, as with <c>redis-cli --cluster create</c>: standalone nodes are given their slots, meet each other, and are
/// assigned their masters. The cluster can start when every slot has a master and every node has a role.
/// </summary>
/// <remarks>
/// During a bootstrap each node changes only its own state, and gossips all the states that it knows. So all nodes converge, in whatever order they meet.
/// </remarks>
public sealed class ClusterBootstrap
{
    /// <summary>
    /// How long the nodes' bootstrap state must stay unchanged before the cluster starts. The delay lets the tool that creates the cluster, such as redis-cli,
    /// run its final check.
    /// </summary>
    private const long QuietMs = 2_500;

    /// <summary>The interval between two gossip rounds.</summary>
    private const long AskEveryMs = 200;

    /// <summary>
    /// The number of known nodes that a node contacts per gossip round after a recent change. At this rate a change reaches a thousand nodes in ten rounds.
    /// </summary>
    private const int PeersPerRound = 3;

    private const long FastGossipMs = 1_000;

    private readonly SortedDictionary<string, NodeBootstrapState> _nodes = new(StringComparer.Ordinal);
    private readonly HashSet<ShardNode> _toMeet = [];

    /// <summary>The gossip lines that were already parsed, kept because most gossip repeats known state.</summary>
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);
    private long _changedAt;
    private long _askAt;
    private int _asked;
    private string? _cachedGossip;

    /// <summary>Starts a cluster bootstrap in which this node knows no other nodes.</summary>
    /// <param name="self">This node's address, as far as it knows it.</param>
    /// <param name="busPort">The cluster port, on which this node will talk to the other nodes.</param>
    /// <param name="now">The current time in Unix milliseconds.</param>
    public ClusterBootstrap(ShardNode self, int busPort, long now) => SetOwn(new NodeBootstrapState(self, busPort, now, [], ""), now);

    /// <summary>This node's own bootstrap state: its address, slots and master.</summary>
    public NodeBootstrapState Own { get; private set; }

    /// <summary>The cluster that this node is about to join, because a node that it has met belongs to it; null if there is none yet.</summary>
    public BootstrappedCluster? Joined { get; private set; }

    /// <summary>Whether the node's address is configured, rather than learned from its clients' connections.</summary>
    public bool IsAnnounced { get; init; }

    /// <summary>Whether the node knows no other nodes.</summary>
    public bool IsAlone => _nodes.Count == 1 && _toMeet.Count == 0;

    /// <summary>All known nodes, including this one.</summary>
    public IReadOnlyCollection<NodeBootstrapState> Nodes => _nodes.Values;

    /// <summary>The nodes to gossip with now: the new nodes that have yet to be contacted, plus the next few known nodes in round-robin order.</summary>
    public IReadOnlyList<ShardNode> NextPeers(long now)
    {
        if (now < _askAt)
        {
            return [];
        }

        _askAt = now + AskEveryMs;
        var others = _nodes.Values.Select(node => node.Node).Where(node => node.Id != Own.Node.Id).ToList();
        var turn = Enumerable.Range(_asked, Math.Min(now - _changedAt < FastGossipMs ? PeersPerRound : 1, others.Count))
            .Select(number => others[number % others.Count]).ToList();
        _asked += turn.Count;
        return [.. turn, .. _toMeet];
    }

    /// <summary>The state of all known nodes as text, which <see cref="MergeGossip"/> reads.</summary>
    public string ToGossip() => _cachedGossip ??= string.Join('\n', _nodes.Values);

    /// <summary>
    /// Sets this node's host to the one that clients use to reach it. Returns false if the host is unchanged, or if this node has already met other nodes,
    /// which know it by its old address.
    /// </summary>
    public bool TrySetHost(string host, long now)
    {
        if (!IsAlone || host == Own.Node.Host)
        {
            return false;
        }

        _nodes.Clear();
        SetOwn(Own with { Node = new ShardNode(host, Own.Node.Port) }, now);
        return true;
    }

    /// <summary>Assigns slots to this node. Returns false if one of them already has a master.</summary>
    public bool TryClaim(IReadOnlyCollection<int> slots, long now, out int taken)
    {
        taken = slots.FirstOrDefault(slot => _nodes.Values.Any(node => Has(node, slot)), -1);
        if (taken >= 0)
        {
            return false;
        }

        SetOwn(Own with { Slots = Join(Slots(Own).Concat(slots)) }, now);
        return true;
    }

    /// <summary>Removes slots from this node. Returns false if it does not own one of them.</summary>
    public bool TryRelease(IReadOnlyCollection<int> slots, long now, out int free)
    {
        free = slots.FirstOrDefault(slot => !Has(Own, slot), -1);
        if (free >= 0)
        {
            return false;
        }

        SetOwn(Own with { Slots = Join(Slots(Own).Except(slots)) }, now);
        return true;
    }

    /// <summary>Sets the master that this node will replicate; an empty id makes it a master.</summary>
    public void Replicate(string masterId, long now) => SetOwn(Own with { MasterId = masterId }, now);

    /// <summary>Adds a node to contact, as for CLUSTER MEET.</summary>
    public void Meet(ShardNode other, long now)
    {
        _changedAt = now;
        if (other.Id != Own.Node.Id && !_nodes.ContainsKey(other.Id))
        {
            _toMeet.Add(other);
        }
    }

    /// <summary>Forgets all other nodes, and this node's slots and master.</summary>
    public void Reset(long now)
    {
        _toMeet.Clear();
        _read.Clear();
        Joined = null;
        _nodes.Clear();
        SetOwn(Own with { Slots = [], MasterId = "" }, now);
    }

    /// <summary>Merges another node's gossip. Returns whether any of it was new.</summary>
    /// <param name="text">The result of the other node's <see cref="ToGossip"/>.</param>
    /// <param name="from">
    /// The address that this node used to contact the gossip's sender, which may differ from the address that the sender announces; null if the sender made the
    /// contact.
    /// </param>
    /// <param name="now">The current time in Unix milliseconds.</param>
    /// <exception cref="FormatException">The gossip text is malformed.</exception>
    public bool MergeGossip(string text, ShardNode? from, long now)
    {
        var isNews = false;
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !_read.Contains(line)).ToList();
        var heard = lines.ConvertAll(NodeBootstrapState.Parse);
        _read.UnionWith(lines);
        if (from is not null)
        {
            _toMeet.Remove(from);
        }

        foreach (var node in heard)
        {
            _toMeet.Remove(node.Node);
            if (node.Node.Id == Own.Node.Id || (_nodes.TryGetValue(node.Node.Id, out var known) && known.Stamp >= node.Stamp))
            {
                continue;
            }

            _nodes[node.Node.Id] = node;
            (_changedAt, _cachedGossip) = (now, null);
            isNews = true;
        }

        return isNews;
    }

    /// <summary>Records that a node contacted during the bootstrap already belongs to a cluster, and that this node will join that cluster.</summary>
    public void Join(BootstrappedCluster cluster, long now)
    {
        if (Joined is null)
        {
            _changedAt = now;
        }

        Joined = cluster;
    }

    /// <summary>Creates the cluster if it is ready to start and this node is the master of slot 0; otherwise returns null.</summary>
    /// <param name="secret">The cluster's secret.</param>
    /// <param name="now">The current time in Unix milliseconds.</param>
    public BootstrappedCluster? TryCreateCluster(string secret, long now)
    {
        if (Joined is not null || _toMeet.Count > 0 || now - _changedAt < QuietMs || !Has(Own, 0))
        {
            return null;
        }

        var masters = Masters().ToList();
        var isWhole = masters.TrueForAll(master => master.Slots.Count > 0) && HasEachSlotOneMaster(masters)
            && _nodes.Values.All(node => node.MasterId.Length == 0 || masters.Exists(master => master.Node.Id == node.MasterId));
        return isWhole ? BootstrappedCluster.Of([.. masters.Select(master => (master, Replicas(master)))], secret) : null;
    }

    /// <summary>
    /// Whether this node may now start as a member of the <see cref="Joined"/> cluster. An initial member of that cluster may start at once; any other node
    /// waits until the bootstrap state has been unchanged for a while.
    /// </summary>
    public bool MayBegin(long now) => Joined is { } cluster && (now - _changedAt >= QuietMs || cluster.Shards.Any(IsIn));

    /// <summary>
    /// Returns this node's shard in the cluster that it joins: the shard that already lists it, else the shard of the master that it will replicate, else a new
    /// shard of its own.
    /// </summary>
    public BootstrappedShard ShardInJoined()
    {
        if (Joined?.Shards.FirstOrDefault(IsIn) is { } first)
        {
            return first;
        }

        // A new shard's name must be unique, because shard names are never reused and other nodes may be joining at the same time.
        if (!_nodes.TryGetValue(Own.MasterId, out var master) || master.ShardName.Length == 0)
        {
            return new BootstrappedShard(string.Create(CultureInfo.InvariantCulture, $"shard-{Own.Node.Port}-{Own.Stamp / 1000}"), [], [Own.Node]);
        }

        return new BootstrappedShard(
            master.ShardName, master.Slots, [master.Node, .. Replicas(master).Select(replica => replica.Node).Where(node => node.Id != Own.Node.Id), Own.Node]);
    }

    /// <summary>Returns the shards and slot assignments known so far in the bootstrap, in the form that is reported to clients.</summary>
    public ClusterView View()
    {
        var shards = Masters().Select((master, index) => (Name: $"shard{index + 1}", Master: master)).ToList();

        // List each hash slot under only one shard, because two nodes may have been assigned the same slot before they learned of each other.
        var taken = new bool[KeySlot.Count];
        var map = SlotMap.Of(1, [.. shards.Select(shard => (shard.Name, Spans(Slots(shard.Master).Where(slot => !taken[slot] && (taken[slot] = true)))))]);
        return new ClusterView(
            map, [.. shards.Select(shard => new Shard(shard.Name, 0, shard.Master.Node, [.. Replicas(shard.Master).Select(replica => replica.Node)]))]);
    }

    private bool IsIn(BootstrappedShard shard) => shard.Nodes.Any(node => node.Id == Own.Node.Id);

    /// <summary>
    /// Whether every hash slot has exactly one master. Counting the slots would not be enough, because two nodes may have been assigned the same slots before
    /// they learned of each other.
    /// </summary>
    private static bool HasEachSlotOneMaster(List<NodeBootstrapState> masters) =>
        masters.SelectMany(Slots).Order().SequenceEqual(Enumerable.Range(0, KeySlot.Count));

    private static IReadOnlyList<SlotSpan> Spans(IEnumerable<int> slots) => [.. Join(slots).Select(range => new SlotSpan(range, 1))];

    private static bool Has(NodeBootstrapState node, int slot) => node.Slots.Any(range => slot >= range.First && slot <= range.Last);

    private static IEnumerable<int> Slots(NodeBootstrapState node) => node.Slots.SelectMany(range => Enumerable.Range(range.First, range.Count));

    private static List<SlotRange> Join(IEnumerable<int> slots)
    {
        var ranges = new List<SlotRange>();
        foreach (var slot in slots.Order())
        {
            if (ranges.Count > 0 && ranges[^1].Last == slot - 1)
            {
                ranges[^1] = ranges[^1] with { Last = slot };
            }
            else
            {
                ranges.Add(new SlotRange(slot, slot));
            }
        }

        return ranges;
    }

    /// <summary>The masters, ordered by their first hash slot. Masters without slots come last.</summary>
    private IEnumerable<NodeBootstrapState> Masters() =>
        _nodes.Values.Where(node => node.MasterId.Length == 0 || !_nodes.ContainsKey(node.MasterId))
            .OrderBy(node => node.Slots.Count == 0 ? KeySlot.Count : node.Slots[0].First);

    private List<NodeBootstrapState> Replicas(NodeBootstrapState master) => [.. _nodes.Values.Where(node => node.MasterId == master.Node.Id)];

    [MemberNotNull(nameof(Own))]
    private void SetOwn(NodeBootstrapState own, long now)
    {
        Own = own with { Stamp = Math.Max(own.Stamp + 1, now) };
        _nodes[Own.Node.Id] = Own;
        (_changedAt, _cachedGossip) = (now, null);
    }
}
