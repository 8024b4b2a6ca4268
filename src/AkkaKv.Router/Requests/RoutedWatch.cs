using System.Text;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Slots;

namespace AkkaKv.Router.Requests;

/// <summary>A client's watched keys. The transaction runs at the first shard that has accepted one, whose master asks the other shards.</summary>
internal sealed class RoutedWatch(int slot, KeyPlacement placement)
{
    private readonly List<ShardWatch> _shards = [];

    /// <summary>Whether no master can tell any more if the keys have changed, so that EXEC must reply as if they had.</summary>
    private bool _isLost;

    /// <summary>The rules that gave the slots.</summary>
    private KeyPlacement _placement = placement;

    /// <summary>The slot of the first accepted key.</summary>
    public int Slot { get; private set; } = slot;

    /// <summary>The slots of all watched keys, each with the shard at which it is watched.</summary>
    public Dictionary<int, RoutedShard> Slots { get; } = [];

    /// <summary>The connection that watches the first accepted key.</summary>
    public DedicatedConnection Connection => _shards[0].Connection;

    /// <summary>Whether the master of each shard watches its keys.</summary>
    public bool IsInForce => !_isLost && _shards.TrueForAll(static shard => shard.IsInForce);

    public long Bytes => _shards.Sum(static shard => shard.Bytes);

    /// <summary>Notes the keys of a WATCH that the master on a connection has accepted.</summary>
    public void Add(DedicatedConnection connection, List<int> slots, IEnumerable<string> keys)
    {
        AddSlots(connection.Shard, slots);
        if (_shards.Find(shard => shard.Connection.Shard == connection.Shard) is not { } watch)
        {
            _shards.Add(watch = new ShardWatch(connection));
        }

        watch.Add(connection, keys);
    }

    /// <summary>A watch is lost when its slot moves, even if the slot comes back.</summary>
    /// <remarks>New placement rules alone must not end it: after a failed EXEC, RQ leaves a finished job among the running ones.</remarks>
    public void Review(ShardRoutingTable shards)
    {
        if (!ReferenceEquals(_placement, shards.Placement))
        {
            _placement = shards.Placement;
            Slots.Clear();
            _shards.ForEach(shard => AddSlots(shard.Connection.Shard, shard.Keys.Select(SlotOf)));
            Slot = SlotOf(_shards[0].Keys.First());
        }

        _isLost |= Slots.Any(watched => watched.Key >= 0 && shards.OwnerOf(watched.Key) != watched.Value);
    }

    /// <summary>Whether EXEC may go on, because each shard's master watches its keys or the watch is lost. Otherwise the client is woken later.</summary>
    public bool TrySettle(RoutedRequest exec)
    {
        Review(Connection.Shard.Loop.Shards);
        for (var i = 0; i < _shards.Count && !_isLost; i++)
        {
            _isLost = !_shards[i].IsInForce && !_shards[i].TryRestore(exec);
        }

        return _isLost || IsInForce;
    }

    /// <summary>Tells the master, ahead of EXEC, where else the client watches keys.</summary>
    public void NameOthers()
    {
        foreach (var other in _shards.Skip(1).Select(static shard => shard.Connection))
        {
            Connection.Ask(RouterRequestBuilder.Routed("WATCHED", other.Shard.Name, RouterRequestBuilder.Number(other.Link?.Id ?? 0)).View);
        }
    }

    /// <summary>Ends the watch at all masters, except on the connection where a request has just done so.</summary>
    public void End(MasterConnection? endedOn)
    {
        foreach (var shard in _shards)
        {
            if (shard.Connection is { State: ConnectionState.Ready, OpenTransaction: null } watching && watching != endedOn)
            {
                watching.Repeat(RouterRequestBuilder.Of("UNWATCH"));
            }
        }
    }

    private int SlotOf(string key) => _placement.SlotOf(Encoding.Latin1.GetBytes(key));

    private void AddSlots(RoutedShard shard, IEnumerable<int> slots)
    {
        foreach (var added in slots)
        {
            _isLost |= Slots.GetValueOrDefault(added, shard) != shard;
            Slots[added] = shard;
        }
    }
}
