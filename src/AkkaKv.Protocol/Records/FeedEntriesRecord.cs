namespace AkkaKv.Protocol.Records;

/// <summary>A <see cref="FeedEntries"/> record without an allocation, because one follows every change that goes through an outbox.</summary>
public readonly ref struct FeedEntriesRecord(ReadOnlySpan<byte> target, ReadOnlySpan<byte> entries)
{
    private const int HeadBytesMax = 16;
    private const byte Delimited = 2;
    private const byte TargetTag = (FeedEntries.TargetFieldNumber << 3) | Delimited;
    private const byte EntriesTag = (FeedEntries.EntriesFieldNumber << 3) | Delimited;

    /// <summary>The encoded <see cref="FeedTarget"/>.</summary>
    public ReadOnlySpan<byte> Target { get; } = target;

    /// <inheritdoc cref="FeedEntries.Entries"/>
    public ReadOnlySpan<byte> Entries { get; } = entries;

    /// <summary>The Protobuf tag of the field 17, which is length-delimited.</summary>
    private static ReadOnlySpan<byte> RecordTag => [0x8a, 0x01];

    /// <summary>Reads a REPLCONF that <see cref="Write"/> has written. Returns false for any other.</summary>
    public static bool TryRead(scoped in RequestArguments replconf, out FeedEntriesRecord record)
    {
        record = default;
        var payload = StreamRecords.PayloadOf(replconf);
        if (!TryTake(ref payload, RecordTag, out var fields) || !payload.IsEmpty
            || !TryTake(ref fields, [TargetTag], out var target) || !TryTake(ref fields, [EntriesTag], out var entries) || !fields.IsEmpty)
        {
            return false;
        }

        record = new FeedEntriesRecord(target, entries);
        return true;
    }

    /// <summary>Writes the REPLCONF that carries the record.</summary>
    public void Write(OutputBuffer output)
    {
        var fieldBytes = SizeOfField(Target) + SizeOfField(Entries);
        StreamRecords.WriteStart(output, RecordTag.Length + RecordedReplies.SizeOfLength(fieldBytes) + fieldBytes);
        WriteHead(output, RecordTag, fieldBytes);
        WriteHead(output, [TargetTag], Target.Length);
        output.Write(Target);
        WriteHead(output, [EntriesTag], Entries.Length);
        output.Write(Entries);
        output.Write("\r\n"u8);
    }

    private static int SizeOfField(ReadOnlySpan<byte> content) => 1 + RecordedReplies.SizeOfLength(content.Length) + content.Length;

    private static void WriteHead(OutputBuffer output, ReadOnlySpan<byte> tag, int length)
    {
        var head = output.GetSpan(HeadBytesMax);
        tag.CopyTo(head);
        output.Advance(tag.Length + RecordedReplies.WriteLength(head[tag.Length..], length));
    }

    private static bool TryTake(scoped ref ReadOnlySpan<byte> rest, scoped ReadOnlySpan<byte> tag, out ReadOnlySpan<byte> content)
    {
        content = default;
        if (!rest.StartsWith(tag))
        {
            return false;
        }

        rest = rest[tag.Length..];
        return RecordedReplies.TryTake(ref rest, out content);
    }
}
