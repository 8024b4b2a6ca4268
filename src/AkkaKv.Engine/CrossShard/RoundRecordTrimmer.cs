using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Keeps the replies in a round's record small enough for replicas and files, which read at most 512 MB in one piece. Replies cannot be refused in advance, as
/// commands are. The master still has them whole, so only a client whose master dies before the answer misses one.
/// </summary>
internal static class RoundRecordTrimmer
{
    public const long ReplyBytesMax = 64 * 1024 * 1024;

    private const int BundleResultBytesMax = 8 * 1024 * 1024;

    private static readonly ByteString LeftOut = ByteString.CopyFromUtf8("-UNKNOWNOUTCOME The reply was too large to keep\r\n");

    /// <summary>The record itself, or a copy without the replies that exceed the limit.</summary>
    public static StreamRecord Trim(StreamRecord record)
    {
        if (RepliesOf(record) is not { } all || all.Sum(reply => (long)reply.Length) <= ReplyBytesMax)
        {
            return record;
        }

        StreamRecord trimmed = record.Clone();
        RepeatedField<ByteString> replies = RepliesOf(trimmed)!;
        long keptBytes = 0;
        for (int i = 0; i < replies.Count; i++)
        {
            if (replies[i].Length > LeftOut.Length && keptBytes + replies[i].Length > ReplyBytesMax)
            {
                replies[i] = LeftOut;
            }

            keptBytes += replies[i].Length;
        }

        return trimmed;
    }

    /// <summary>What is stored of a reply for its router. The limit for a result applies to each request of a bundle, so a large one fails no other.</summary>
    public static ReadOnlySpan<byte> TrimResult(RoundRequest request, ReadOnlySpan<byte> reply)
    {
        if (reply.Length <= RecordedReplies.ReplyBytesMax)
        {
            return reply;
        }

        if (!request.IsBundle)
        {
            return [];
        }

        (var kept, var scanner, int end) = (new ArrayBufferWriter<byte>(), new ReplyScanner(), reply.IndexOf((byte)'\n') + 1);
        kept.Write(reply[..end]);
        for (int start = end; start < reply.Length && scanner.Scan(reply, ref end) == ParseStatus.Ok; start = end)
        {
            int room = Math.Clamp(BundleResultBytesMax - kept.WrittenCount, LeftOut.Length, RecordedReplies.ReplyBytesMax);
            kept.Write(end - start <= room ? reply[start..end] : LeftOut.Span);
        }

        return kept.WrittenSpan;
    }

    /// <summary>A decision has replies only in its first part, the coordinator's.</summary>
    private static RepeatedField<ByteString>? RepliesOf(StreamRecord record) => record.Part?.Replies ?? record.RoundDecided?.Parts.FirstOrDefault()?.Replies;
}
