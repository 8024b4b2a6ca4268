using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Requests;

/// <summary>
/// The router's state of one client transaction, starting at MULTI. No command runs before EXEC, so the router can queue the transaction again on another
/// connection.
/// </summary>
internal sealed class RoutedTransaction(RoutedWatch? watch)
{
    public RoutedWatch? Watch => watch;

    /// <summary>The transaction's MULTI and queued commands, in RESP.</summary>
    public ByteBuffer Log { get; } = new();

    public int CommandCount { get; set; }

    /// <summary>The transaction's commands that change the client's session state, each with the index of its result in EXEC's reply.</summary>
    public List<(int Index, OwnedRequestArguments Request)>? StateChanges { get; set; }

    /// <summary>Its SCAN commands; null if it has none, or if the cluster has no slots.</summary>
    public QueuedScans? Scans { get; set; }

    /// <summary>The names of its scripts in the <see cref="ScriptReachTable"/>; null if it has none.</summary>
    public HashSet<int>? Scripts { get; set; }

    /// <summary>The hash slot of the transaction's first key.</summary>
    public int Slot { get; set; } = watch?.Slot ?? RoutedRequest.NoSlot;

    /// <summary>The slots of its other keys, watched ones too; null while there are none.</summary>
    public HashSet<int>? OtherSlots { get; private set; } = watch?.Slots.Count > 1 ? [.. watch.Slots.Keys] : null;

    /// <summary>
    /// The hash slot of the first key in the commands that were pipelined after MULTI, found by looking ahead. The router uses it to choose the transaction's
    /// shard until a command with a key has been queued.
    /// </summary>
    public int ExpectedSlot { get; set; } = RoutedRequest.NoSlot;

    /// <summary>The connection to a master on which the transaction was last queued.</summary>
    public DedicatedConnection? Connection { get; set; }

    /// <summary>The connection whose node refused one of the replayed commands because it was not serving; it will abort the EXEC.</summary>
    public DedicatedConnection? ReplayRefusedOn { get; set; }

    /// <summary>Whether CLIENT CACHING was given before the transaction's MULTI.</summary>
    public bool HasCaching { get; set; }

    public RequestRetrySafety Effects { get; set; }

    /// <summary>Whether one of the commands may have an effect that is not in the replication stream, such as BGSAVE.</summary>
    public bool HasUnrecordedEffects { get; set; }

    /// <summary>Whether one of the commands may change the cluster's catalog.</summary>
    public bool ChangesCatalog { get; set; }

    /// <summary>Whether one of the commands <see cref="RoutedCommand.IsDefinition"/>.</summary>
    public bool HasDefinitions { get; set; }

    /// <summary>Whether one of the commands is a write or runs a script.</summary>
    public bool HasWrites { get; set; }

    /// <summary>Whether one of the commands makes a change of the catalog that cannot travel in the replication stream.</summary>
    public bool HasUnrecordedCatalogChange { get; set; }

    /// <summary>Whether the sentinels may get its changes before the master runs it; see <c>PendingWriteCollector.RunsFirst</c>.</summary>
    public bool ChangesCatalogFirst => ChangesCatalog && (HasUnrecordedCatalogChange || !HasWrites);

    /// <summary>Whether a stored reply can stand in for it, and the lack of one shows that it has had no effect.</summary>
    public bool IsRecorded => !HasUnrecordedEffects && !(HasDefinitions && ChangesCatalogFirst);

    /// <summary>Whether one of the commands is <see cref="RoutedCommand.Unknown"/>.</summary>
    public bool HasUnknownCommand { get; set; }

    /// <summary>Whether one of the commands is meant for all shards, so that the transaction may run only while there is one.</summary>
    public bool NeedsAllSlots { get; set; }

    /// <summary>Whether one of the commands covers all keys or sorts by a pattern, so that the master may need any shard.</summary>
    public bool UsesUnnamedKeys { get; set; }

    /// <summary>Whether the client has read an error for one of the transaction's commands, so that EXEC must not run the transaction.</summary>
    public bool IsBroken { get; set; }

    /// <summary>
    /// Whether the router refused one of the transaction's commands, or a command failed on an earlier connection. The current master has not seen that error,
    /// and so would not abort EXEC by itself.
    /// </summary>
    public bool IsBrokenElsewhere { get; set; }

    public void AddSlot(int slot)
    {
        if (Slot < 0)
        {
            Slot = slot;
        }
        else if (slot >= 0 && slot != Slot)
        {
            (OtherSlots ??= []).Add(slot);
        }
    }

    public bool MaySpanShards(ShardRoutingTable shards) => OtherSlots is not null && shards.MaySpanShards(Slot, OtherSlots);
}
