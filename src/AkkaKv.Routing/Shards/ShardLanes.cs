using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>The shards that a client has talked to. One of them is its home, whose session introduces it to the others.</summary>
/// <param name="session">The client.</param>
/// <param name="effects">The sockets.</param>
/// <param name="limits">Bounds on what waits, and for how long.</param>
/// <param name="map">The slot map; null while none is known.</param>
/// <param name="clientId">The client's number.</param>
internal sealed class ShardLanes(ShardedSession session, IShardEffects effects, RouterLimits limits, Func<SlotMap?> map, long clientId)
{
    private readonly List<ShardLane?> _lanes = [];
    private int _home = -1;

    /// <summary>The shard at which the client is for what belongs to none. Not the same for all clients.</summary>
    public int Home => _home >= 0 ? _home : _home = FindHome(map()!);

    /// <summary>That shard has no slots any more, and may soon be gone.</summary>
    public bool IsHomeEmpty => _home >= 0 && map() is { } current && !current.HasSlots(_home);

    /// <summary>False while so much is parked for some shard that nothing more should be read from the client.</summary>
    public bool WantInput => !_lanes.Exists(lane => lane is { Session.WantsInput: false });

    /// <summary>At some shard something waits that only time can end.</summary>
    public bool AreWaiting => _lanes.Exists(lane => lane is { Session.IsWaiting: true });

    /// <summary>Those that there are now.</summary>
    public ShardLane[] ToArray() => [.. _lanes.OfType<ShardLane>()];

    /// <summary>A shard's; null if the client has not talked to it.</summary>
    public ShardLane? Find(int shard) => shard < _lanes.Count ? _lanes[shard] : null;

    /// <summary>A shard's, which is made if need be.</summary>
    public ShardLane Of(int shard, long now) => Find(shard) ?? Add(shard, now);

    /// <summary>The client is introduced anew there when it needs the shard again.</summary>
    public void Forget(ShardLane lane) => _lanes[lane.Shard] = null;

    /// <summary>Hands over what the sessions have written.</summary>
    public void Flush()
    {
        for (var shard = 0; shard < _lanes.Count; shard++)
        {
            if (_lanes[shard] is not { IsDirty: true } lane)
                continue;
            lane.IsDirty = false;
            lane.Session.Flush();
        }
    }

    private ShardLane Add(int shard, long now)
    {
        while (_lanes.Count <= shard)
            _lanes.Add(null);
        var lane = _lanes[shard] = new ShardLane(session, effects, limits, clientId, shard);
        if (shard != Home)
            Of(Home, now).Session.Introduce(lane.Session, now);
        return lane;
    }

    /// <summary>Clients are spread over the shards that have slots.</summary>
    private int FindHome(SlotMap current)
    {
        var homes = Enumerable.Range(0, current.Shards.Count).Where(current.HasSlots).ToList();
        return homes[(int)(clientId % homes.Count)];
    }
}
