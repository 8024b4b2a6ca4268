using System.Buffers;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Builds the replies to a round's requests from the replies of its parts, and delivers them.</summary>
internal sealed class RoundReplies(ResultRecorder recorder, BlockedSessions waiting, CommandEffects effects, RouterResults results, RoundDecided decided)
{
    private readonly Queue<byte[]>[] _byPart = [.. decided.Parts.Select(part => new Queue<byte[]>(part.Replies.Select(reply => reply.ToByteArray())))];

    private static ReadOnlySpan<byte> Lost => "-UNKNOWNOUTCOME A shard no longer knows its part of the transaction\r\n"u8;

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate RoundReplies Factory(RoundDecided decided);

    public void Add(int part, IEnumerable<byte[]> replies) => _byPart[part] = new Queue<byte[]>(replies);

    /// <summary>Answers the clients that still wait.</summary>
    /// <param name="clients">The requests in the record's order; empty at a successor of their master.</param>
    /// <param name="isRecorded">Whether the replies are also stored for routers that have lost their links.</param>
    public void Deliver(List<BlockedOnShards> clients, bool isRecorded)
    {
        var reply = new ArrayBufferWriter<byte>();
        for (int i = 0; i < decided.Requests.Count; i++)
        {
            reply.ResetWrittenCount();
            foreach (ReplyPiece piece in decided.Requests[i].Pieces)
            {
                ReplyPieces.Merge(piece, [.. piece.Parts.Select(part => _byPart[part].TryDequeue(out byte[]? next) ? next : Lost.ToArray())], reply);
            }

            if (isRecorded)
            {
                results.Store(decided.Requests[i], RoundRecordTrimmer.TrimResult(decided.Requests[i], reply.WrittenSpan));
            }

            if (i < clients.Count && clients[i].IsCurrent)
            {
                Answer(clients[i], reply.WrittenSpan, isRecorded);
            }
        }
    }

    private void Answer(BlockedOnShards wait, ReadOnlySpan<byte> reply, bool isRecorded)
    {
        ClientSession session = wait.Session;
        long start = session.Output.Length;
        session.Output.Write(reply);
        if (!isRecorded)
        {
            recorder.EndRequest(session, start, isAnswered: true);
        }

        // No other shard knows what this client has read, and an invalidation from one could have overtaken the reply.
        if (session.Tracking is { } tracking && !wait.Plan.IsBundle)
        {
            tracking.IsCachingGiven = false;
            var read = wait.Plan.Shards.Values.SelectMany(keys => wait.Plan.Commands is [ScriptPlan] ? keys.Read.Concat(keys.Written) : keys.Read);
            effects.InvalidateFor(session, read.Select(key => key.ToByteArray()).Where(key => !KeyCopies.IsCopy(key)));
        }

        // The decision and all other parts are confirmed by now. From those a successor would build the same reply.
        if (decided.Parts.Count > 1)
        {
            waiting.FinishConfirmed(session);
            return;
        }

        (session.HasTouchedData, session.HasRunDataCommand, session.RevealedOffset) = (true, true, long.MaxValue);
        waiting.Finish(session);
    }
}
