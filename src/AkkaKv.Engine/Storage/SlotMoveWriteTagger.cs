using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Storage;

/// <summary>
/// Marks the writes in the replication stream that only copy or remove keys for a slot move, so that replicas publish no keyspace events for them. A replica
/// cannot infer this from its slot map, which is not part of the stream and may be ahead of it or behind.
/// </summary>
internal sealed class SlotMoveWriteTagger(ServerSettings settings, HiddenKeys hiddenKeys, CommandEffects effects)
{
    // Encoded once, because it precedes every write of a move.
    private readonly OwnedRequestArguments _mark = StreamRecords.Encode(new() { SlotMove = true });

    /// <summary>
    /// On a master: sends replicas a record that flags the next propagated write as part of a slot move. Nothing is sent if keyspace events are off, or
    /// inside a client's transaction.
    /// </summary>
    public void Send()
    {
        if (settings.NotifyKeyspaceEvents != KeyspaceEvents.None && !effects.IsInGroup)
        {
            effects.SendToReplicas(_mark.View);
        }
    }

    /// <summary>On a replica: flags the master's next write as part of a slot move.</summary>
    public void Mark(ClientSession session) => hiddenKeys.MarkedBy = session;

    /// <summary>Clears the flag that says the master's write belongs to a slot move, once that write has been executed.</summary>
    public void Executed(ClientSession session, CommandRow row)
    {
        if (hiddenKeys.MarkedBy == session && (row.Has(CommandFlags.Write) || row == KnownCommands.Exec))
        {
            hiddenKeys.MarkedBy = null;
        }
    }

    /// <summary>
    /// Clears the flag that says the next write belongs to a slot move, if the closing connection had set the flag. The next replication connection may come
    /// from a different master.
    /// </summary>
    public void Disconnected(ClientSession session)
    {
        if (hiddenKeys.MarkedBy == session)
        {
            hiddenKeys.MarkedBy = null;
        }
    }
}
