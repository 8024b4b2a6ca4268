using AkkaKv.Slots;

namespace AkkaKv.Simulation.Places;

/// <summary>A sentinel of a <see cref="PlaceWorld"/>: the cores that give nodes their places and shards their share, with what it knows at the moment.</summary>
internal sealed class PlaceSentinel : IPlaceEffects
{
    private const long DownAfterMs = 1_000;

    private readonly PlaceWorld _world;
    private readonly int _turn;
    private readonly HashSet<string> _watched = new(StringComparer.Ordinal);
    private ShardPlaces _places;
    private SlotSharing _sharing;
    private SlotMap? _map;

    public PlaceSentinel(PlaceWorld world, int turn)
    {
        (_world, _turn) = (world, turn);
        (_places, _sharing) = Begin();
    }

    public bool IsRunning { get; private set; } = true;

    /// <summary>The others do not reach it, so it knows no newer map; data nodes do.</summary>
    public bool IsCutOff { get; set; }

    public void Stop() => IsRunning = false;

    /// <summary>It remembers which masters it watches, and nothing of what nodes have said.</summary>
    public void Start()
    {
        IsRunning = true;
        (_places, _sharing) = Begin();
    }

    public void Learn(SlotMap map)
    {
        if (!IsCutOff && map.Version > (_map?.Version ?? 0))
            _map = map;
    }

    public void Hear(PlacedNode node)
    {
        if (!IsRunning)
            return;
        var view = View();
        var group = _world.GroupOf(node.ShardName);
        bool isMaster = group?.Master == node;
        if (isMaster && !ShardPlaces.IsOver(node.ShardName, view) && _watched.Add(node.ShardName))
            view = View();
        _places.Hear(node.Node, node.ShardName, _world.NowMs);
        if (isMaster)
        {
            _places.Hear(node.Node, [.. group!.Members.Select(member => member.Node.ToString())], view, _world.NowMs);
            if (_world.Mistake != PlaceMistake.NobodyShares && _sharing.Hear(new ShardLoad(node.ShardName, 0, 0), view, _world.NowMs) is { } share)
                Give(share, view.Map!.Version);
        }

        _places.Look(view, _world.Map is null, _world.NowMs);
    }

    public void OnLeaveAsked(PlacedNode node, long waitedMs)
    {
        if (!IsRunning)
            return;
        if (_places.MayLeave(node.Node, node.ShardName, waitedMs, View(), _world.NowMs) is { } verdict)
            _world.Send(() => node.OnVerdict(verdict));
    }

    void IPlaceEffects.Place(ShardNode node, string shardName, IReadOnlyList<ShardNode> nodes) => _world.Send(() => _world.Find(node).Take(shardName, nodes));

    void IPlaceEffects.Count(ShardNode master, string shardName, IReadOnlyList<string> members) =>
        _world.Send(() => _world.GroupOf(shardName)?.Count([.. members.Select(member => _world.Nodes.First(node => node.Node.ToString() == member))]));

    void IPlaceEffects.Found(IReadOnlyList<string> shards) => _world.Found(shards);

    bool IPlaceEffects.IsWatched(string shardName) => _watched.Contains(shardName);

    bool IPlaceEffects.IsRemoved(string shardName) => false;

    void IPlaceEffects.End(string shardName) => _watched.Remove(shardName);

    void IPlaceEffects.Forget(ShardNode node)
    {
    }

    void IPlaceEffects.Say(string text) => _world.Note($"s{_turn + 1}: {text}");

    private void Give(ShareToMove share, long version) => _world.Send(() => _world.Give(share, version));

    private (ShardPlaces Places, SlotSharing Sharing) Begin()
    {
        var places = new ShardPlaces(this, PlaceWorld.NodesPerShard, _world.Mistake == PlaceMistake.NobodyIsReplaced ? long.MaxValue / 2 : PlaceWorld.ReplaceAfterMs, _turn);
        return (places, new SlotSharing(places.IsEmptied, _watched.Contains, places.GoesOn));
    }

    /// <summary>The masters that it watches and their replicas, as PING and INFO show them.</summary>
    private ClusterView View()
    {
        var shards = new List<Shard>();
        foreach (string name in _watched.Order(StringComparer.Ordinal))
        {
            var group = _world.GroupOf(name)!;
            var nodes = _world.Nodes.Where(node => node.ShardName == name).ToList();
            if (nodes.Count > 0)
            {
                var master = group.Master ?? nodes[0];
                shards.Add(new Shard(name, group.Epoch, Seen(master, isLost: group.Master is null), [.. nodes.Where(node => node != master).Select(node => Seen(node, isLost: false))]));
            }
            else
            {
                shards.Add(new Shard(name, group.Epoch, new ShardNode("gone", 1, IsDown: true), []));
            }
        }

        return new ClusterView(_map, shards);
    }

    private ShardNode Seen(PlacedNode node, bool isLost) => node.Node with { IsDown = isLost || (!node.IsRunning && _world.NowMs - node.StoppedAtMs >= DownAfterMs) };
}
