using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Tells replicas which writes of the stream only copy or remove the keys of a slot move, so that they publish no keyspace events for them. A replica's slot map cannot tell: it does not travel in
/// the stream, and may be ahead of it or behind.
/// </summary>
/// <remarks>A mark applies to the next write or transaction. It is a capability (<c>REPLCONF capa slot-move</c>), which Redis and earlier releases pass over.</remarks>
internal sealed class MoveMarks(CommandEngine engine)
{
    private static readonly OwnedArguments Mark = new("REPLCONF"u8.ToArray(), "capa"u8.ToArray(), "slot-move"u8.ToArray());

    private ClientSession? _markedBy;

    /// <summary>On a replica: whether the master's current write belongs to a move.</summary>
    public bool IsMarked => _markedBy is not null;

    /// <summary>On a master: the write that is propagated next belongs to a move. A shard that publishes no events is spared the marks, and a client's transaction gets none.</summary>
    public void Send()
    {
        if (engine.Settings.NotifyKeyspaceEvents != KeyspaceEvents.None && !engine.Propagation.IsInGroup)
        {
            engine.Propagation.SendToReplicas(Mark.View);
        }
    }

    /// <summary>Takes a REPLCONF; false if it is not a master's mark.</summary>
    public bool TryTake(ClientSession session, in Arguments request)
    {
        if (session.Kind != SessionKind.Master || request.Count != 3 || !request[2].SequenceEqual(Mark.View[2]))
        {
            return false;
        }

        _markedBy = session;
        return true;
    }

    /// <summary>A request has been executed.</summary>
    public void Executed(ClientSession session, CommandRow row)
    {
        if (_markedBy == session && (row.Has(CommandFlags.Write) || row == engine.ExecRow))
        {
            _markedBy = null;
        }
    }

    /// <summary>A connection has ended. The next one may continue with another master's writes.</summary>
    public void Disconnected(ClientSession session)
    {
        if (_markedBy == session)
        {
            _markedBy = null;
        }
    }
}
