using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace AkkaKv.Slots;

/// <summary>
/// A cluster that is put together by hand, as <c>redis-cli --cluster create</c> does it: nodes that are started alone are given their slots, meet each other, and are told whom to replicate. When every slot has
/// its master and every node its part, the cluster can begin.
/// </summary>
/// <remarks>Each node speaks for itself alone, and tells all that it has heard. So all of them come to know the same, in whatever order they meet.</remarks>
public sealed class Gathering
{
    /// <summary>Nobody changes anything for so long before the cluster begins: who puts it together may look at it once more.</summary>
    private const long QuietMs = 2_500;

    /// <summary>Others are asked so often.</summary>
    private const long AskEveryMs = 200;

    /// <summary>So many of those that are known are asked each time, while there is news. What one knows reaches a thousand in ten rounds.</summary>
    private const int AskedAtOnce = 3;

    private const long NewsMs = 1_000;

    private readonly SortedDictionary<string, GatheredNode> _nodes = new(StringComparer.Ordinal);
    private readonly HashSet<ShardNode> _toMeet = [];

    /// <summary>Lines that were read already: mostly a node says nothing new.</summary>
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);
    private long _changedAt;
    private long _askAt;
    private int _asked;
    private string? _told;

    /// <summary>A node that knows nobody.</summary>
    /// <param name="self">Where it is reached, as far as it knows.</param>
    /// <param name="busPort">The port at which it will speak to others.</param>
    /// <param name="now">Unix milliseconds.</param>
    public Gathering(ShardNode self, int busPort, long now) => Say(new GatheredNode(self, busPort, now, [], ""), now);

    /// <summary>This node.</summary>
    public GatheredNode Own { get; private set; }

    /// <summary>The cluster that this node is about to join, because one that it has met belongs to it; null: there is none yet.</summary>
    public FoundedCluster? Joined { get; private set; }

    /// <summary>Whether its address was given, and is not what clients connect to.</summary>
    public bool IsAnnounced { get; init; }

    /// <summary>Whether it knows nobody else.</summary>
    public bool IsAlone => _nodes.Count == 1 && _toMeet.Count == 0;

    /// <summary>Everybody that it has heard of, itself included.</summary>
    public IReadOnlyCollection<GatheredNode> Nodes => _nodes.Values;

    /// <summary>Whom to tell now what is known, and to ask: those that are to be met, and of the others one after the other.</summary>
    public IReadOnlyList<ShardNode> TakeTurn(long now)
    {
        if (now < _askAt)
            return [];
        _askAt = now + AskEveryMs;
        var others = _nodes.Values.Select(node => node.Node).Where(node => node.Id != Own.Node.Id).ToList();
        var turn = Enumerable.Range(_asked, Math.Min(now - _changedAt < NewsMs ? AskedAtOnce : 1, others.Count)).Select(number => others[number % others.Count]).ToList();
        _asked += turn.Count;
        return [.. turn, .. _toMeet];
    }

    /// <summary>All that is known, for others; <see cref="Hear"/> reads it.</summary>
    public string Tell() => _told ??= string.Join('\n', _nodes.Values);

    /// <summary>Clients reach this node at another address than it thought. Who has met it knows it by the first one: then nothing changes.</summary>
    public bool TryBeReachedAt(string host, long now)
    {
        if (!IsAlone || host == Own.Node.Host)
            return false;
        _nodes.Clear();
        Say(Own with { Node = new ShardNode(host, Own.Node.Port) }, now);
        return true;
    }

    /// <summary>Gives this node slots; false: one of them has a master already.</summary>
    public bool TryClaim(IReadOnlyCollection<int> slots, long now, out int taken)
    {
        taken = slots.FirstOrDefault(slot => _nodes.Values.Any(node => Has(node, slot)), -1);
        if (taken >= 0)
            return false;
        Say(Own with { Slots = Join(Slots(Own).Concat(slots)) }, now);
        return true;
    }

    /// <summary>Takes slots from this node; false: one of them has no master.</summary>
    public bool TryRelease(IReadOnlyCollection<int> slots, long now, out int free)
    {
        free = slots.FirstOrDefault(slot => !Has(Own, slot), -1);
        if (free >= 0)
            return false;
        Say(Own with { Slots = Join(Slots(Own).Except(slots)) }, now);
        return true;
    }

    /// <summary>This node is to replicate another one; empty: it is a master.</summary>
    public void Replicate(string masterId, long now) => Say(Own with { MasterId = masterId }, now);

    /// <summary>Another node is to be met.</summary>
    public void Meet(ShardNode other, long now)
    {
        _changedAt = now;
        if (other.Id != Own.Node.Id && !_nodes.ContainsKey(other.Id))
            _toMeet.Add(other);
    }

    /// <summary>Forgets everybody else, and what this node was given.</summary>
    public void Reset(long now)
    {
        _toMeet.Clear();
        _read.Clear();
        Joined = null;
        _nodes.Clear();
        Say(Own with { Slots = [], MasterId = "" }, now);
    }

    /// <summary>What another node knows. Returns whether something of it is new.</summary>
    /// <param name="text">Its <see cref="Tell"/>.</param>
    /// <param name="from">Where it was asked, perhaps by another name than its own; null: it spoke by itself.</param>
    /// <param name="now">Unix milliseconds.</param>
    /// <exception cref="FormatException">That is nothing that a node says.</exception>
    public bool Hear(string text, ShardNode? from, long now)
    {
        var isNews = false;
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !_read.Contains(line)).ToList();
        var heard = lines.ConvertAll(GatheredNode.Parse);
        _read.UnionWith(lines);
        if (from is not null)
            _toMeet.Remove(from);
        foreach (var node in heard)
        {
            _toMeet.Remove(node.Node);
            if (node.Node.Id == Own.Node.Id || (_nodes.TryGetValue(node.Node.Id, out var known) && known.Stamp >= node.Stamp))
                continue;
            _nodes[node.Node.Id] = node;
            (_changedAt, _told) = (now, null);
            isNews = true;
        }

        return isNews;
    }

    /// <summary>A node that was met belongs to a cluster that exists: this one is to join it.</summary>
    public void Join(FoundedCluster cluster, long now)
    {
        if (Joined is null)
            _changedAt = now;
        Joined = cluster;
    }

    /// <summary>The cluster, if it can begin and this node is the one that says so: the master of the first slot.</summary>
    /// <param name="secret">What only its nodes are to know.</param>
    /// <param name="now">Unix milliseconds.</param>
    public FoundedCluster? Found(string secret, long now)
    {
        if (Joined is not null || _toMeet.Count > 0 || now - _changedAt < QuietMs || !Has(Own, 0))
            return null;
        var masters = Masters().ToList();
        var isWhole = masters.TrueForAll(master => master.Slots.Count > 0) && masters.Sum(master => master.Slots.Sum(range => range.Count)) == KeySlot.Count
            && _nodes.Values.All(node => node.MasterId.Length == 0 || masters.Exists(master => master.Node.Id == node.MasterId));
        return isWhole ? FoundedCluster.Of([.. masters.Select(master => (master, Replicas(master)))], secret) : null;
    }

    /// <summary>Whether this node may begin in the cluster that it has <see cref="Joined"/>: at once if that was made with it, else when nobody changes its part any more.</summary>
    public bool MayBegin(long now) => Joined is { } cluster && (now - _changedAt >= QuietMs || cluster.Shards.Any(IsIn));

    /// <summary>The place that this node takes there: the one that it had from the beginning, the shard of the master that it is to replicate, or a new one of its own.</summary>
    public FoundedShard PlaceInJoined()
    {
        if (Joined?.Shards.FirstOrDefault(IsIn) is { } first)
            return first;

        // A name is never used twice, and others may join at this moment.
        if (!_nodes.TryGetValue(Own.MasterId, out var master) || master.ShardName.Length == 0)
            return new FoundedShard(string.Create(CultureInfo.InvariantCulture, $"shard-{Own.Node.Port}-{Own.Stamp / 1000}"), [], [Own.Node]);
        return new FoundedShard(master.ShardName, master.Slots, [master.Node, .. Replicas(master).Select(replica => replica.Node).Where(node => node.Id != Own.Node.Id), Own.Node]);
    }

    /// <summary>As clients of a cluster are told of it.</summary>
    public ClusterView View()
    {
        var shards = Masters().Select((master, index) => (Name: $"shard{index + 1}", Master: master)).ToList();

        // Two may have been given the same slot before they met.
        var taken = new bool[KeySlot.Count];
        var map = SlotMap.Of(1, [.. shards.Select(shard => (shard.Name, Spans(Slots(shard.Master).Where(slot => !taken[slot] && (taken[slot] = true)))))]);
        return new ClusterView(map, [.. shards.Select(shard => new Shard(shard.Name, 0, shard.Master.Node, [.. Replicas(shard.Master).Select(replica => replica.Node)]))]);
    }

    private bool IsIn(FoundedShard shard) => shard.Nodes.Any(node => node.Id == Own.Node.Id);

    private static IReadOnlyList<SlotSpan> Spans(IEnumerable<int> slots) => [.. Join(slots).Select(range => new SlotSpan(range, 1))];

    private static bool Has(GatheredNode node, int slot) => node.Slots.Any(range => slot >= range.First && slot <= range.Last);

    private static IEnumerable<int> Slots(GatheredNode node) => node.Slots.SelectMany(range => Enumerable.Range(range.First, range.Count));

    private static List<SlotRange> Join(IEnumerable<int> slots)
    {
        var ranges = new List<SlotRange>();
        foreach (var slot in slots.Order())
        {
            if (ranges.Count > 0 && ranges[^1].Last == slot - 1)
                ranges[^1] = ranges[^1] with { Last = slot };
            else
                ranges.Add(new SlotRange(slot, slot));
        }

        return ranges;
    }

    /// <summary>In the order of their slots; those without come last.</summary>
    private IEnumerable<GatheredNode> Masters() =>
        _nodes.Values.Where(node => node.MasterId.Length == 0 || !_nodes.ContainsKey(node.MasterId)).OrderBy(node => node.Slots.Count == 0 ? KeySlot.Count : node.Slots[0].First);

    private List<GatheredNode> Replicas(GatheredNode master) => [.. _nodes.Values.Where(node => node.MasterId == master.Node.Id)];

    [MemberNotNull(nameof(Own))]
    private void Say(GatheredNode own, long now)
    {
        Own = own with { Stamp = Math.Max(own.Stamp + 1, now) };
        _nodes[Own.Node.Id] = Own;
        (_changedAt, _told) = (now, null);
    }
}
