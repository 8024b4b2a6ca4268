using AkkaKv.Slots;

namespace AkkaKv.Engine.Sessions;

/// <summary>
/// The target shard's state for one attempt at a slot move. Until the target owns the slots, their keys are visible only to the connection from the source
/// master.
/// </summary>
/// <param name="move">The slot move being imported.</param>
/// <param name="session">The connection from the slot move's source master.</param>
internal sealed class SlotImport(SlotMove move, ClientSession session)
{
    public SlotMove Move { get; } = move;

    /// <summary>The client id of the connection from the slot move's source master. Connections opened later have larger ids.</summary>
    public long SessionId { get; } = session.Id;

    /// <summary>The connection from the move's source master; null once it has closed.</summary>
    public ClientSession? Session { get; set; } = session;

    /// <summary>Null unless the source has found that the two clocks differ.</summary>
    public ImportedDeadlines? Deadlines { get; set; }

    /// <summary>How many commands of the source have changed keys.</summary>
    public long Writes { get; set; }

    /// <summary>Whether all keys of the import have arrived. From then on this shard may become the slots' owner at any moment.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Whether a client other than the slot move's source has removed keys that were already imported.</summary>
    public bool IsBroken { get; set; }

    /// <summary>The error with which every further command from the slot move's source master is answered; null while the import can still succeed.</summary>
    public string? Failure { get; set; }
}
