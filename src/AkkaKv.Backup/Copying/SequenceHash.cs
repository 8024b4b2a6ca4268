using System.Buffers.Binary;
using System.IO.Hashing;
using AkkaKv.Keyspace.Values;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Copying;

/// <summary>The hash of a sequence of byte strings, which depends on their order and their boundaries. It detects accidental changes, not forgeries.</summary>
internal readonly record struct SequenceHash(ulong Value)
{
    public static SequenceHash Of(ReadOnlySpan<byte> bytes) => default(SequenceHash).With(bytes);

    public SequenceHash With(ReadOnlySpan<byte> bytes) => new(XxHash3.HashToUInt64(bytes, (long)Value));

    /// <summary>Adds an element to the hash. An integer is hashed as its text, because a packed collection may store either form.</summary>
    public SequenceHash With(Element element) => With(element.AsBytes(stackalloc byte[Element.ScratchSize]));

    public SequenceHash With(RdbStreamId id) => With((long)id.Ms).With((long)id.Sequence);

    public SequenceHash With(long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return With(bytes);
    }
}
