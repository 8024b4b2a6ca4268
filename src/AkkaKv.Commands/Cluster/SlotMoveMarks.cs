using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Marks the writes in the replication stream that only copy or remove keys for a slot move, so that replicas publish no keyspace events for them. A replica
/// cannot infer this from its slot map, which is not part of the stream and may be ahead of it or behind.
/// </summary>
/// <remarks>
/// A slot-move mark applies to the next write or transaction. It is sent as a capability (<c>REPLCONF capa slot-move</c>), which Redis and earlier releases
/// ignore.
/// </remarks>
internal sealed class SlotMoveMarks(CommandEngine engine)
{
    private static readonly OwnedArguments Mark = new("REPLCONF"u8.ToArray(), "capa"u8.ToArray(), "slot-move"u8.ToArray());

    private ClientSession? _markedBy;

    /// <summary>On a replica: whether the master's current write belongs to a move.</summary>
    public bool IsMarked => _markedBy is not null;

    /// <summary>
    /// On a master: marks the next propagated write as part of a move. No mark is sent if keyspace events are off, or inside a client's transaction.
    /// </summary>
    public void Send()
    {
        if (engine.Settings.NotifyKeyspaceEvents != KeyspaceEvents.None && !engine.Propagation.IsInGroup)
        {
            engine.Propagation.SendToReplicas(Mark.View);
        }
    }

    /// <summary>Handles a REPLCONF; false if it is not a slot-move mark from the master.</summary>
    public bool TryTake(ClientSession session, in Arguments request)
    {
        if (session.Kind != SessionKind.Master || request.Count != 3 || !request[2].SequenceEqual(Mark.View[2]))
        {
            return false;
        }

        _markedBy = session;
        return true;
    }

    /// <summary>Clears the slot-move mark once the marked write has been executed.</summary>
    public void Executed(ClientSession session, CommandRow row)
    {
        if (_markedBy == session && (row.Has(CommandFlags.Write) || row == engine.ExecRow))
        {
            _markedBy = null;
        }
    }

    /// <summary>Clears the slot-move mark when the connection that sent it closes. The next connection may carry another master's writes.</summary>
    public void Disconnected(ClientSession session)
    {
        if (_markedBy == session)
        {
            _markedBy = null;
        }
    }
}
