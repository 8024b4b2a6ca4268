using AkkaKv.Commands.Sessions;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Cluster;

/// <summary>One attempt to import the slots of a move. Only the source's connection sees their keys before the slots belong to this shard.</summary>
/// <param name="move">The move.</param>
/// <param name="session">The connection of the source.</param>
internal sealed class SlotImport(SlotMove move, ClientSession session)
{
    public SlotMove Move { get; } = move;

    /// <summary>The id of the source's connection; later connections have larger ones.</summary>
    public long SessionId { get; } = session.Id;

    /// <summary>Null once it is gone.</summary>
    public ClientSession? Session { get; set; } = session;

    /// <summary>Whether every key is here: from now on the slots may belong to this shard at any moment.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Keys that were here already have been removed by another client.</summary>
    public bool IsBroken { get; set; }

    /// <summary>The error that answers every further command of the source; null while the import can succeed.</summary>
    public string? Failure { get; set; }
}
