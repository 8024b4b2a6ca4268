using System.Buffers.Binary;
using Google.Protobuf;

namespace AkkaKv.Protocol.Records;

/// <summary>
/// The results of one link, without an allocation: an entry of <see cref="PackedResultsReader"/>, or a <see cref="LinkResults"/> record. That follows every
/// batch of writes below <see cref="FeatureLevels.PackedResults"/>. All its fields are written, in the order of their numbers.
/// </summary>
public readonly ref struct LinkResultsRecord(long registration, long link, long released, long first, ReadOnlySpan<byte> replies)
{
    private const int NumberCount = 4;
    private const int NumberBytes = 1 + sizeof(long);
    private const int NumbersBytes = NumberCount * NumberBytes;
    private const int HeadBytesMax = 64;
    private const byte Fixed64 = 1;
    private const byte Delimited = 2;
    private const byte RecordTag = (StreamRecord.LinkResultsFieldNumber << 3) | Delimited;
    private const byte RepliesTag = (LinkResults.RepliesFieldNumber << 3) | Delimited;

    /// <inheritdoc cref="LinkResults.Registration"/>
    public long Registration { get; } = registration;

    /// <inheritdoc cref="LinkResults.Link"/>
    public long Link { get; } = link;

    /// <inheritdoc cref="LinkResults.Released"/>
    public long Released { get; } = released;

    /// <inheritdoc cref="LinkResults.First"/>
    public long First { get; } = first;

    /// <inheritdoc cref="LinkResults.Replies"/>
    public ReadOnlySpan<byte> Replies { get; } = replies;

    /// <summary>The fields of a parsed record.</summary>
    public static LinkResultsRecord Of(LinkResults record) => new(record.Registration, record.Link, record.Released, record.First, record.Replies.Span);

    /// <summary>Reads a REPLCONF that <see cref="Write"/> has written. Returns false for any other.</summary>
    public static bool TryRead(scoped in RequestArguments replconf, out LinkResultsRecord record)
    {
        record = default;
        if (!TryOpen(StreamRecords.PayloadOf(replconf), RecordTag, out var fields) || fields.Length < NumbersBytes
            || !TryOpen(fields[NumbersBytes..], RepliesTag, out var replies))
        {
            return false;
        }

        Span<long> numbers = stackalloc long[NumberCount];
        for (var i = 0; i < NumberCount; i++)
        {
            if (fields[i * NumberBytes] != TagOfNumber(i))
            {
                return false;
            }

            numbers[i] = BinaryPrimitives.ReadInt64LittleEndian(fields[((i * NumberBytes) + 1)..]);
        }

        record = new LinkResultsRecord(numbers[0], numbers[1], numbers[2], numbers[3], replies);
        return true;
    }

    /// <summary>Writes the REPLCONF that carries the record.</summary>
    public void Write(OutputBuffer output)
    {
        Span<byte> head = stackalloc byte[HeadBytesMax];
        var at = 0;
        head[at++] = RecordTag;
        at += RecordedReplies.WriteLength(head[at..], NumbersBytes + 1 + RecordedReplies.SizeOfLength(Replies.Length) + Replies.Length);
        ReadOnlySpan<long> numbers = [Registration, Link, Released, First];
        for (var i = 0; i < NumberCount; i++, at += NumberBytes)
        {
            head[at] = TagOfNumber(i);
            BinaryPrimitives.WriteInt64LittleEndian(head[(at + 1)..], numbers[i]);
        }

        head[at++] = RepliesTag;
        at += RecordedReplies.WriteLength(head[at..], Replies.Length);
        StreamRecords.WriteStart(output, at + Replies.Length);
        output.Write(head[..at]);
        output.Write(Replies);
        output.Write("\r\n"u8);
    }

    /// <summary>A copy as a generated record.</summary>
    public StreamRecord ToRecord() =>
        new() { LinkResults = new() { Registration = Registration, Link = Link, Released = Released, First = First, Replies = ByteString.CopyFrom(Replies) } };

    private static byte TagOfNumber(int index) => (byte)(((index + 1) << 3) | Fixed64);

    /// <summary>Reads a length-delimited field that fills <paramref name="bytes"/>.</summary>
    private static bool TryOpen(ReadOnlySpan<byte> bytes, byte tag, out ReadOnlySpan<byte> content)
    {
        content = default;
        return bytes is [var first, .. var rest] && first == tag && RecordedReplies.TryTake(ref rest, out content) && rest.IsEmpty;
    }
}
