using AkkaKv.Protocol;
using AkkaKv.Routing.Clients;
using AkkaKv.Routing.Requests;

namespace AkkaKv.Routing.Forwarding;

/// <summary>A client's watched keys. Only the connection that was sent WATCH knows whether they have changed.</summary>
internal sealed class WatchedKeysConnection(DedicatedConnection connection, int slot)
{
    public DedicatedConnection Connection => connection;

    public int Slot => slot;

    /// <summary>Whether the master no longer watches the client's keys, so that EXEC must reply as if a watched key had changed.</summary>
    public bool IsLost { get; set; }
}

/// <summary>A transaction from its MULTI on. Nothing of it runs before EXEC, so it can be queued again on another connection.</summary>
internal sealed class RoutedTransaction(WatchedKeysConnection? watch)
{
    public WatchedKeysConnection? Watch => watch;

    /// <summary>The transaction's MULTI and queued commands, in RESP.</summary>
    public ByteBuffer Log { get; } = new();

    public int CommandCount { get; set; }

    /// <summary>The commands that change the client's state, by their index in EXEC's reply.</summary>
    public List<(int Index, OwnedRequestArguments Request)>? StateChanges { get; set; }

    /// <summary>The hash slot of the transaction's keys so far.</summary>
    public int Slot { get; set; } = watch?.Slot ?? RoutedRequest.NoSlot;

    /// <summary>
    /// The hash slot of the first key among the transaction's commands that had already arrived at MULTI. It selects the shard until a key has been queued.
    /// </summary>
    public int ExpectedSlot { get; set; } = RoutedRequest.NoSlot;

    /// <summary>The connection to a master on which the transaction was last queued.</summary>
    public DedicatedConnection? Connection { get; set; }

    /// <summary>Whether CLIENT CACHING was given before the transaction's MULTI.</summary>
    public bool HasCaching { get; set; }

    public RequestRetrySafety Effects { get; set; }

    /// <summary>Whether the client has read an error for one of the transaction's commands, so that EXEC must not run the transaction.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Whether a command of the transaction failed on an earlier connection, so that the current connection's master would not abort EXEC.</summary>
    public bool IsBrokenElsewhere { get; set; }
}
