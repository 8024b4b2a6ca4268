using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Results;

/// <summary>
/// Lets a replica run a transaction of a router's writes without queueing it, which would allocate a copy of every command. Its commands run one after the
/// other in one turn, and reach the append-only file as one transaction again.
/// </summary>
public static class ReplicatedResultTransaction
{
    /// <summary>
    /// Begins such a transaction, given its last two commands; returns false for any other. The caller executes only the commands between MULTI and EXEC, and
    /// then calls <see cref="End"/>.
    /// </summary>
    public static bool TryBegin(CommandEngine engine, in RequestArguments record, in RequestArguments exec)
    {
        // A blocked client would be served between two of the commands.
        if (engine.Waiting.Count > 0 || !exec[0].SequenceEqual("EXEC"u8) || !LinkResultsRecord.TryRead(record, out _))
        {
            return false;
        }

        engine.Propagation.BeginReplicatedTransaction();
        return true;
    }

    /// <summary>Ends the transaction in the append-only file.</summary>
    public static void End(CommandEngine engine) => engine.Propagation.EndReplicatedTransaction();
}
