using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// A client's watched keys. Only the connection that was sent WATCH knows whether they have changed. The transaction runs on the first such connection, whose
/// master asks the others.
/// </summary>
internal sealed class WatchedKeysConnection(DedicatedConnection connection, int slot)
{
    public DedicatedConnection Connection => connection;

    public int Slot => slot;

    /// <summary>The slots of all watched keys, each with the connection that watches it.</summary>
    public Dictionary<int, DedicatedConnection> Slots { get; } = [];

    /// <summary>The connections to other shards.</summary>
    public IEnumerable<DedicatedConnection> Others => Slots.Values.Where(other => other != connection).Distinct();

    /// <summary>Whether a master no longer watches the client's keys, so that EXEC must reply as if a watched key had changed.</summary>
    public bool IsLost { get => field || (Slots.Count > 1 && Others.Any(other => other is not { IsUsable: true, Link: not null })); set; }

    /// <summary>A watch is lost when its slot moves, even if the slot comes back.</summary>
    public void Review(ShardRoutingTable shards) => IsLost |= Slots.Any(watched => watched.Key >= 0 && shards.OwnerOf(watched.Key) != watched.Value.Shard);

    /// <summary>Tells the master, ahead of EXEC, where else the client watches keys.</summary>
    public void NameOthers()
    {
        foreach (var other in Slots.Count > 1 ? Others : [])
        {
            connection.Ask(RouterRequestBuilder.Routed("WATCHED", other.Shard.Name, RouterRequestBuilder.Number(other.Link!.Id)).View);
        }
    }

    /// <summary>Ends the watch at the other shards, and at the first one if its master has not done so.</summary>
    public void End(bool isOverAtFirst)
    {
        foreach (var watching in isOverAtFirst ? Others : Others.Append(connection))
        {
            if (watching is { State: ConnectionState.Ready, OpenTransaction: null })
            {
                watching.Repeat(RouterRequestBuilder.Of("UNWATCH"));
            }
        }
    }
}
