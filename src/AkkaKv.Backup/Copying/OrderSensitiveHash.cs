using System.Buffers.Binary;
using System.IO.Hashing;
using AkkaKv.Keyspace.Values;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Backup.Copying;

/// <summary>The hash of a sequence of byte strings, which depends on their order and their boundaries. It detects accidental changes, not forgeries.</summary>
internal readonly record struct OrderSensitiveHash(ulong Value)
{
    public static OrderSensitiveHash Of(ReadOnlySpan<byte> bytes) => default(OrderSensitiveHash).With(bytes);

    public OrderSensitiveHash With(ReadOnlySpan<byte> bytes) => new(XxHash3.HashToUInt64(bytes, (long)Value));

    /// <summary>Adds an element to the hash. An integer is hashed as its text, because a packed collection may store either form.</summary>
    public OrderSensitiveHash With(CollectionElement element) => With(element.AsBytes(stackalloc byte[CollectionElement.ScratchSize]));

    public OrderSensitiveHash With(RdbStreamId id) => With((long)id.Ms).With((long)id.Sequence);

    public OrderSensitiveHash With(long number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return With(bytes);
    }
}
