using AkkaKv.Slots;

namespace AkkaKv.Router.Masters;

/// <summary>The shards and their slots. A cluster without shards is one shard that has every key.</summary>
internal sealed class ShardRoutingTable(LoopContext loop, bool hasSlots)
{
    /// <summary>The longest time, in milliseconds, that a moved slot's new owner is assumed to lag behind the router in learning of the move.</summary>
    private const long MoveGraceMs = 500;

    private readonly List<RoutedShard> _shards = [];

    /// <summary>
    /// For each hash slot, the time until which the slot's new owner may not yet know that the slot has moved to it. Null until a slot moves.
    /// </summary>
    private long[]? _moveGraceUntilMs;
    private long _anyMoveGraceUntilMs = long.MinValue;

    /// <summary>Whether the cluster is sharded, so that keys belong to hash slots.</summary>
    public bool HasSlots => hasSlots;

    /// <summary>The slot map; null in a cluster without slots, and until a map is known.</summary>
    public SlotMap? Map { get; private set; }

    /// <summary>A counter that changes whenever a slot gets another owner, a slot move begins or ends, or the placement rules change.</summary>
    public long Version { get; private set; }

    /// <summary>The cluster's placement rules, as far as the masters have reported them. A master redirects a request that older rules send to it.</summary>
    public KeyPlacement Placement { get; private set; } = KeyPlacement.None;

    public bool AreSlotsMoving => Map is { Moves.Count: > 0 };

    public bool HasAnyJustMoved => loop.NowMs < _anyMoveGraceUntilMs;

    /// <summary>The shards, by their index in the slot map. Empty until a master or a map is known.</summary>
    public IReadOnlyList<RoutedShard> All => _shards;

    /// <summary>The shard that has all slots; null if there are several, or if slots are moving to a second one.</summary>
    public RoutedShard? Only { get; private set; }

    /// <summary>Whether every plain request goes whole to one master, so that its slots do not matter until <see cref="Version"/> changes.</summary>
    public bool SendsAllToOne =>
        !hasSlots || (Only is { HasQuorum: true } && loop.Common.HasCatalog && !loop.Limits.SplitsMultiKey && !HasAnyJustMoved);

    public bool IsAnyReachable => _shards.Exists(shard => shard is { HasSlots: true, IsUp: true, Control.IsUsable: true });

    /// <summary>Whether all masters that own hash slots allow access without authentication, according to their latest reports.</summary>
    public bool AllowsUnauthenticated => _shards.Exists(shard => shard.HasSlots) && _shards.TrueForAll(shard => !shard.HasSlots || shard.ServingState.IsOpen);

    /// <summary>Whether a master makes a request atomic whatever slots its keys are in.</summary>
    public bool HasTransactions => loop.Common is { AwaitsCatalog: true } or { HasCatalog: true }
        && _shards.Exists(shard => shard.HasQuorum == true) && !_shards.Exists(shard => shard is { HasSlots: true, HasQuorum: false });

    /// <summary>Whether a client's requests take effect in their order across shards. With masters of 1.0.0 that would be too slow.</summary>
    public bool KeepsOrder => hasSlots && !loop.Limits.SplitsMultiKey && (!loop.Common.HasCatalog || loop.Common.HasRemoteCalls) && HasTransactions;

    /// <summary>Whether other shards than the owner of <paramref name="first"/> own some of the slots.</summary>
    public bool SpansShards(int first, IEnumerable<int> slots) => slots.Any(slot => OwnerOf(slot) != OwnerOf(first));

    /// <summary>Whether other shards than the owner of <paramref name="first"/> own some of the slots, or may own them by now.</summary>
    public bool MaySpanShards(int first, IEnumerable<int> slots) =>
        AreSlotsMoving || HasAnyJustMoved || SpansShards(first, slots);

    /// <summary>The owner of a slot. An unassigned slot goes to the first shard, which replies with the error.</summary>
    public RoutedShard OwnerOf(int slot) => _shards[Map is { } map ? Math.Max(0, map.IndexOfOwner(slot)) : 0];

    /// <summary>Whether a slot has moved so recently that its new owner may not know of the move yet.</summary>
    public bool HasJustMoved(int slot) => HasAnyJustMoved && slot >= 0 && loop.NowMs < _moveGraceUntilMs![slot];

    public RoutedShard? Find(string name) => hasSlots ? _shards.Find(shard => shard.Name == name) : _shards.FirstOrDefault();

    /// <summary>One of the shards that have slots and are up; null if there is none.</summary>
    /// <param name="choice">A number that determines which of the available shards is picked; consecutive numbers spread evenly over the shards.</param>
    public RoutedShard? PickLive(long choice)
    {
        var count = 0;
        foreach (var shard in _shards)
        {
            count += shard is { HasSlots: true, IsUp: true } ? 1 : 0;
        }

        var left = count == 0 ? 0 : choice % count;
        foreach (var shard in _shards)
        {
            if (shard is { HasSlots: true, IsUp: true } && left-- == 0)
            {
                return shard;
            }
        }

        return null;
    }

    public void SetMaster(MasterAddress master)
    {
        Only = At(0);
        Only.Update(master, isReportedDown: false, hasSlots: true, isInUse: true);
    }

    public void SetView(ClusterView view)
    {
        if (view.Map is not { } map)
        {
            return;
        }

        if (Map is { } former && former.Version != map.Version)
        {
            RecordMovedSlots(former, map);

            // New placement rules may have put keys into the moving slots, and the handover leaves time to hear of them.
            if (map.Moves.Count > 0)
            {
                AskForSettings();
            }
        }

        Version += map.Version == Map?.Version ? 0 : 1;
        Map = map;
        for (var index = 0; index < Math.Max(_shards.Count, map.Shards.Count); index++)
        {
            var (shard, isMapped) = (At(index), index < map.Shards.Count);
            shard.Name = isMapped ? map.Shards[index] : "";
            var known = view.Find(shard.Name);
            var master = known is null ? null : new MasterAddress(known.Master.Host, known.Master.Port, known.Epoch);
            var isInUse = isMapped && map.IsInUse(index);
            shard.Update(isInUse ? master : null, known?.Master.IsDown ?? true, isMapped && map.HasSlots(index), isInUse);
        }

        Only = _shards.FindAll(shard => shard.IsInUse) is [var only] ? only : null;
    }

    /// <summary>Takes the newest placement rules that a master has reported.</summary>
    public void ReviewPlacement()
    {
        var rules = _shards.Where(shard => shard.IsInUse).MaxBy(shard => shard.Placement.Generation)?.Placement.Rules ?? "";
        if (rules != Placement.ToString())
        {
            Placement = KeyPlacement.Parse(rules);
            Version++;
        }
    }

    public void AskForSettings() => _shards.ForEach(shard => shard.Control?.Report());

    public bool Tick()
    {
        var isNeeded = false;
        foreach (var shard in _shards)
        {
            isNeeded |= shard.Tick();
        }

        return isNeeded;
    }

    public bool Cron(bool hasClients)
    {
        var isNeeded = false;
        foreach (var shard in _shards)
        {
            isNeeded |= shard.Cron(hasClients);
        }

        return isNeeded;
    }

    public void Close() => _shards.ForEach(shard => shard.Close());

    private void RecordMovedSlots(SlotMap former, SlotMap map)
    {
        for (var slot = 0; slot < KeySlot.Count; slot++)
        {
            if (former.IndexOfOwner(slot) is >= 0 and var owner && owner != map.IndexOfOwner(slot))
            {
                (_moveGraceUntilMs ??= new long[KeySlot.Count])[slot] = _anyMoveGraceUntilMs = loop.NowMs + MoveGraceMs;
            }
        }
    }

    private RoutedShard At(int index)
    {
        if (index == _shards.Count)
        {
            _shards.Add(new RoutedShard(loop, index));
        }

        return _shards[index];
    }
}
