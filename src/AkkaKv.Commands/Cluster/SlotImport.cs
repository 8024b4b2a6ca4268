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

    /// <summary>The source's connection; null once it has closed.</summary>
    public ClientSession? Session { get; set; } = session;

    /// <summary>Whether all keys have arrived. From then on this shard may become the owner at any moment.</summary>
    public bool IsComplete { get; set; }

    /// <summary>Whether another client has removed keys that were already imported.</summary>
    public bool IsBroken { get; set; }

    /// <summary>The error that answers every further command of the source; null while the import can succeed.</summary>
    public string? Failure { get; set; }
}
