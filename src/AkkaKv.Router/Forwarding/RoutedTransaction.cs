using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>A client's watched keys. Only the connection that was sent WATCH knows whether they have changed.</summary>
internal sealed class WatchedKeysConnection(DedicatedConnection connection, int slot)
{
    public DedicatedConnection Connection => connection;

    public int Slot => slot;

    /// <summary>Whether the master no longer watches the client's keys, so that EXEC must reply as if a watched key had changed.</summary>
    public bool IsLost { get; set; }
}

/// <summary>
/// The router's state of one client transaction, starting at MULTI. No command runs before EXEC, so the router can queue the transaction again on another
/// connection.
/// </summary>
internal sealed class RoutedTransaction(WatchedKeysConnection? watch)
{
    public WatchedKeysConnection? Watch => watch;

    /// <summary>The transaction's MULTI and queued commands, in RESP.</summary>
    public ByteBuffer Log { get; } = new();

    public int CommandCount { get; set; }

    /// <summary>The transaction's commands that change the client's session state, each with the index of its result in EXEC's reply.</summary>
    public List<(int Index, OwnedRequestArguments Request)>? StateChanges { get; set; }

    /// <summary>The hash slot of the transaction's keys so far.</summary>
    public int Slot { get; set; } = watch?.Slot ?? RoutedRequest.NoSlot;

    /// <summary>
    /// The hash slot of the first key in the commands that were pipelined after MULTI, found by looking ahead. The router uses it to choose the transaction's
    /// shard until a command with a key has been queued.
    /// </summary>
    public int ExpectedSlot { get; set; } = RoutedRequest.NoSlot;

    /// <summary>The connection to a master on which the transaction was last queued.</summary>
    public DedicatedConnection? Connection { get; set; }

    /// <summary>Whether CLIENT CACHING was given before the transaction's MULTI.</summary>
    public bool HasCaching { get; set; }

    public RequestRetrySafety Effects { get; set; }

    /// <summary>Whether one of the commands may have an effect that is not in the replication stream, such as CONFIG SET.</summary>
    public bool HasUnrecordedEffects { get; set; }

    /// <summary>Whether one of the commands is <see cref="RoutedCommand.Unknown"/>.</summary>
    public bool HasUnknownCommand { get; set; }

    /// <summary>Whether the client has read an error for one of the transaction's commands, so that EXEC must not run the transaction.</summary>
    public bool IsBroken { get; set; }

    /// <summary>
    /// Whether the router refused one of the transaction's commands, or a command failed on an earlier connection. The current master has not seen that error,
    /// and so would not abort EXEC by itself.
    /// </summary>
    public bool IsBrokenElsewhere { get; set; }
}
