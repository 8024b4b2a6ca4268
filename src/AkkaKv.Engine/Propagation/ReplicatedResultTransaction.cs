using AkkaKv.Engine.Clients;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Propagation;

/// <summary>
/// Lets a replica run a transaction of a router's writes without queueing it, which would allocate a copy of every command. Its commands run one after the
/// other in one turn, and reach the append-only file as one transaction again.
/// </summary>
public sealed class ReplicatedResultTransaction
{
    private readonly WriteCommandPropagator _propagation;
    private readonly BlockedSessions _waiting;

    internal ReplicatedResultTransaction(WriteCommandPropagator propagation, BlockedSessions waiting)
    {
        _propagation = propagation;
        _waiting = waiting;
    }

    /// <summary>
    /// Begins such a transaction, given its last two commands; returns false for any other. The caller executes only the commands between MULTI and EXEC, and
    /// then calls <see cref="End"/>.
    /// </summary>
    public bool TryBegin(in RequestArguments record, in RequestArguments exec)
    {
        // A blocked client would be served between two of the commands.
        if (_waiting.Count > 0 || !exec[0].SequenceEqual("EXEC"u8) || !(PackedResultsReader.TryFind(record, out _) || LinkResultsRecord.TryRead(record, out _)))
        {
            return false;
        }

        _propagation.BeginReplicatedTransaction();
        return true;
    }

    /// <summary>Ends the transaction in the append-only file.</summary>
    public void End() => _propagation.EndReplicatedTransaction();
}
