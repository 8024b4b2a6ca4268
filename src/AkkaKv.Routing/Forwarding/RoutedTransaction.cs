using AkkaKv.Protocol;
using AkkaKv.Routing.Clients;
using AkkaKv.Routing.Requests;

namespace AkkaKv.Routing.Forwarding;

/// <summary>A client's watched keys. Only the connection that was sent WATCH knows whether they have changed.</summary>
internal sealed class Watch(DedicatedConnection connection, int slot)
{
    public DedicatedConnection Connection => connection;

    public int Slot => slot;

    /// <summary>Once true, EXEC answers as if a key had changed.</summary>
    public bool IsLost { get; set; }
}

/// <summary>A transaction from its MULTI on. Nothing of it runs before EXEC, so it can be queued again on another connection.</summary>
internal sealed class RoutedTransaction(Watch? watch)
{
    public Watch? Watch => watch;

    /// <summary>Its MULTI and its commands, in RESP.</summary>
    public ByteBuffer Log { get; } = new();

    public int CommandCount { get; set; }

    /// <summary>The commands that change the client's state, by their index in EXEC's reply.</summary>
    public List<(int Index, OwnedArguments Request)>? StateChanges { get; set; }

    /// <summary>The slot of its keys so far.</summary>
    public int Slot { get; set; } = watch?.Slot ?? Request.NoSlot;

    /// <summary>The slot of a key that is still to be queued.</summary>
    public int ExpectedSlot { get; set; } = Request.NoSlot;

    /// <summary>The connection that it was last queued on.</summary>
    public DedicatedConnection? Connection { get; set; }

    /// <summary>CLIENT CACHING was given before its MULTI.</summary>
    public bool HasCaching { get; set; }

    public RequestEffects Effects { get; set; }

    /// <summary>The client has read an error for one of its commands, so EXEC must not run it.</summary>
    public bool IsBroken { get; set; }

    /// <summary>The current connection has not seen that error, so its master would not abort EXEC.</summary>
    public bool IsBrokenElsewhere { get; set; }
}
