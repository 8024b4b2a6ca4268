using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.Results;

/// <summary>
/// Lets a replica run a transaction of a router's writes without queueing it, which would allocate a copy of every command. If the transaction has arrived
/// whole, its commands run one after the other in one turn, and reach the append-only file as one transaction again.
/// </summary>
public static class ReplicatedResultTransaction
{
    /// <summary>
    /// Begins such a transaction if its MULTI is at <paramref name="index"/>, and returns the index of its EXEC; otherwise -1. The caller executes only the
    /// commands between the two, and then calls <see cref="End"/>.
    /// </summary>
    public static int TryBegin(CommandEngine engine, ClientSession session, RequestBatch batch, int index)
    {
        // A blocked client would be served between two of the commands.
        if (!Is(batch[index], "MULTI"u8) || session.Transaction is not null || engine.Waiting.Count > 0)
        {
            return -1;
        }

        int end = index + 1;
        while (end < batch.Count && !Is(batch[end], "EXEC"u8) && !batch[end].Raw.IsEmpty)
        {
            end++;
        }

        return end < batch.Count && !batch[end].Raw.IsEmpty && LinkResultsRecord.TryRead(batch[end - 1], out _) && engine.Propagation.BeginGroup() ? end : -1;
    }

    /// <summary>Passes the transaction's writes on to the append-only file.</summary>
    public static void End(CommandEngine engine) => engine.Propagation.EndGroup();

    private static bool Is(in RequestArguments request, ReadOnlySpan<byte> name) => request.Count == 1 && request[0].SequenceEqual(name);
}
