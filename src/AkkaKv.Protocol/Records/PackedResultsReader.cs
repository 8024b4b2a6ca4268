using System.Buffers.Binary;

namespace AkkaKv.Protocol.Records;

/// <summary>Reads the entries of a <see cref="StreamRecord.PackedResults"/> record, without an allocation. file-formats.md has the layout.</summary>
public ref struct PackedResultsReader(ReadOnlySpan<byte> entries)
{
    /// <summary>The flag of an entry whose registration is not that of the entry before it.</summary>
    internal const byte HasRegistration = 1;

    /// <summary>The flag of an entry that only counts its replies, because each is +OK.</summary>
    internal const byte AllOk = 2;

    internal const int VarintBytesMax = 10;

    /// <summary>The most replies that <see cref="AllOk"/> can stand for, encoded as <see cref="RecordedReplies"/>.</summary>
    internal static readonly byte[] OkReplies = [.. Enumerable.Repeat(OkReply.ToArray(), byte.MaxValue).SelectMany(reply => reply)];

    private ReadOnlySpan<byte> _rest = entries;
    private long _registration;

    /// <summary>Whether all entries have been read. If <see cref="TryRead"/> fails before that, the record is damaged.</summary>
    public readonly bool IsAtEnd => _rest.IsEmpty;

    internal static ReadOnlySpan<byte> OkReply => "\u0005+OK\r\n"u8;

    /// <summary>The Protobuf tag of the field 16, which is length-delimited.</summary>
    internal static ReadOnlySpan<byte> Tag => [0x82, 0x01];

    /// <summary>Finds the entries in a REPLCONF that <see cref="PackedResultsWriter"/> has written. Returns false for any other.</summary>
    public static bool TryFind(scoped in RequestArguments replconf, out ReadOnlySpan<byte> entries)
    {
        entries = default;
        var payload = StreamRecords.PayloadOf(replconf);
        if (!payload.StartsWith(Tag))
        {
            return false;
        }

        payload = payload[Tag.Length..];
        return RecordedReplies.TryTake(ref payload, out entries) && payload.IsEmpty;
    }

    /// <summary>Reads the next entry. Returns false at the end or at damaged bytes.</summary>
    public bool TryRead(out LinkResultsRecord entry)
    {
        entry = default;
        if (_rest is not [var flags and <= (HasRegistration | AllOk), .. var rest]
            || ((flags & HasRegistration) != 0 && !TryTakeId(ref rest, out _registration))
            || !TryTakeId(ref rest, out var link) || !TryTakeVarint(ref rest, out var released) || !TryTakeVarint(ref rest, out var distance)
            || !TryTakeReplies(ref rest, flags, out var replies))
        {
            return false;
        }

        entry = new LinkResultsRecord(_registration, link, released, released + distance, replies);
        _rest = rest;
        return true;
    }

    private static bool TryTakeId(scoped ref ReadOnlySpan<byte> rest, out long id)
    {
        var isWhole = BinaryPrimitives.TryReadInt64LittleEndian(rest, out id);
        rest = isWhole ? rest[sizeof(long)..] : rest;
        return isWhole;
    }

    private static bool TryTakeVarint(scoped ref ReadOnlySpan<byte> rest, out long number)
    {
        number = 0;
        for (var index = 0; index < Math.Min(VarintBytesMax, rest.Length); index++)
        {
            number |= (long)(rest[index] & 0x7f) << (7 * index);
            if (rest[index] < 0x80)
            {
                rest = rest[(index + 1)..];
                return true;
            }
        }

        return false;
    }

    private static bool TryTakeReplies(scoped ref ReadOnlySpan<byte> rest, byte flags, out ReadOnlySpan<byte> replies)
    {
        if ((flags & AllOk) == 0 || rest.IsEmpty)
        {
            return RecordedReplies.TryTake(ref rest, out replies);
        }

        replies = OkReplies.AsSpan(0, rest[0] * OkReply.Length);
        rest = rest[1..];
        return true;
    }
}
