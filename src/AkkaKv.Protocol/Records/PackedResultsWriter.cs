using System.Buffers.Binary;
using Google.Protobuf;
using static AkkaKv.Protocol.Records.PackedResultsReader;

namespace AkkaKv.Protocol.Records;

/// <summary>Collects the results of several links for one <see cref="StreamRecord.PackedResults"/> record, without an allocation.</summary>
public sealed class PackedResultsWriter
{
    private const int HeadBytesMax = 1 + (2 * sizeof(long)) + (3 * VarintBytesMax);

    private readonly OutputBuffer _entries = new();
    private long _registration;

    /// <summary>The size of the collected entries in bytes.</summary>
    public long Length => _entries.Length;

    /// <summary>Adds an entry, whose replies must be whole.</summary>
    public void Add(in LinkResultsRecord entry)
    {
        var areAllOk = OkReplies.AsSpan().StartsWith(entry.Replies);
        var head = _entries.GetSpan(HeadBytesMax);
        head[0] = areAllOk ? AllOk : default;
        var at = 1;
        if (entry.Registration != _registration)
        {
            head[0] |= HasRegistration;
            at += WriteId(head[at..], _registration = entry.Registration);
        }

        at += WriteId(head[at..], entry.Link);
        at += WriteVarint(head[at..], entry.Released);
        at += WriteVarint(head[at..], entry.First - entry.Released);
        if (areAllOk)
        {
            head[at] = (byte)(entry.Replies.Length / OkReply.Length);
            _entries.Advance(at + 1);
        }
        else
        {
            _entries.Advance(at + RecordedReplies.WriteLength(head[at..], entry.Replies.Length));
            _entries.Write(entry.Replies);
        }
    }

    /// <summary>Writes the REPLCONF that carries the record, and begins the next record.</summary>
    public void MoveTo(OutputBuffer output)
    {
        Span<byte> head = stackalloc byte[HeadBytesMax];
        Tag.CopyTo(head);
        head = head[..(Tag.Length + WriteVarint(head[Tag.Length..], Length))];
        StreamRecords.WriteStart(output, head.Length + (int)Length);
        output.Write(head);
        foreach (var segment in _entries)
        {
            output.Write(segment.Span);
        }

        output.Write("\r\n"u8);
        Restart();
    }

    /// <summary>Returns the entries as a generated record, and begins the next record.</summary>
    public StreamRecord TakeRecord()
    {
        var record = new StreamRecord { PackedResults = UnsafeByteOperations.UnsafeWrap(_entries.ToArray()) };
        Restart();
        return record;
    }

    private static int WriteId(Span<byte> target, long id)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, id);
        return sizeof(long);
    }

    private static int WriteVarint(Span<byte> target, long number)
    {
        var size = 0;
        for (; (ulong)number >= 0x80; number >>>= 7)
        {
            target[size++] = (byte)(number | 0x80);
        }

        target[size] = (byte)number;
        return size + 1;
    }

    private void Restart()
    {
        _entries.Restart();
        _registration = 0;
    }
}
