using System.Buffers;
using System.Buffers.Text;
using System.Text;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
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
                Merge(piece, reply);
            }

            if (isRecorded)
            {
                results.Store(decided.Requests[i], reply.WrittenSpan);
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
        if (session.Tracking is { } tracking)
        {
            tracking.IsCachingGiven = false;
            var read = wait.Plan.Shards.Values.SelectMany(keys => wait.Plan.Commands is [ScriptPlan] ? keys.Read.Concat(keys.Written) : keys.Read);
            effects.InvalidateFor(session, read.Select(key => key.ToByteArray()).Where(key => !KeyCopies.IsCopy(key)));
        }

        (session.HasTouchedData, session.HasRunDataCommand, session.RevealedOffset) = (true, true, long.MaxValue);
        waiting.Finish(session);
    }

    private void Merge(ReplyPiece piece, ArrayBufferWriter<byte> output)
    {
        byte[][] replies = [.. piece.Parts.Select(part => _byPart[part].TryDequeue(out byte[]? reply) ? reply : Lost.ToArray())];
        if (piece.Kind == PieceKind.Ignored)
        {
            return;
        }

        if (Array.Find(replies, reply => reply is [(byte)'-', ..]) is { } error)
        {
            output.Write(error);
        }
        else if (piece.Kind == PieceKind.Sum)
        {
            output.Write(Encoding.ASCII.GetBytes($":{replies.Sum(reply => Utf8Parser.TryParse(reply.AsSpan(1), out long number, out _) ? number : 0)}\r\n"));
        }
        else if (piece.Kind == PieceKind.ByKey)
        {
            MergeByKey(piece, replies, output);
        }
        else if (piece.Kind == PieceKind.Streams && Array.FindAll(replies, reply => reply is [_, (byte)'1', ..]) is [var first, ..] streams)
        {
            // Each is an array or a map with one item; the others are null.
            output.Write(Encoding.ASCII.GetBytes($"{(char)first[0]}{streams.Length}\r\n"));
            Array.ForEach(streams, stream => output.Write(stream.AsSpan("*1\r\n".Length)));
        }
        else
        {
            output.Write(replies[0]);
        }
    }

    private static void MergeByKey(ReplyPiece piece, byte[][] replies, ArrayBufferWriter<byte> output)
    {
        int[] positions = [.. replies.Select(reply => Array.IndexOf(reply, (byte)'\n') + 1)];
        var scanner = new ReplyScanner();
        output.Write(Encoding.ASCII.GetBytes($"*{piece.KeySources.Count}\r\n"));
        foreach (int source in piece.KeySources)
        {
            int start = positions[source];
            scanner.Scan(replies[source], ref positions[source]);
            output.Write(replies[source].AsSpan(start..positions[source]));
        }
    }
}
