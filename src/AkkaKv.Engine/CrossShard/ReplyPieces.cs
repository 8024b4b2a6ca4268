using System.Buffers;
using System.Buffers.Text;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Builds the reply to a command from those of its parts at single shards.</summary>
internal static class ReplyPieces
{
    /// <summary>Appends what the replies of a piece's parts merge into.</summary>
    public static void Merge(ReplyPiece piece, byte[][] replies, ArrayBufferWriter<byte> output)
    {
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
