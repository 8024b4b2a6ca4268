using System.Buffers.Binary;

namespace AkkaKv.Search.Documents;

/// <summary>Reads a shard's partial query result. The bytes come from another server, so each length is checked and never used to allocate memory.</summary>
internal sealed class PartialResultReader(ReadOnlyMemory<byte> part)
{
    private ReadOnlyMemory<byte> _rest = part;

    /// <summary>Fails the query unless <paramref name="condition"/> holds.</summary>
    public static void Expect(bool condition)
    {
        if (!condition)
        {
            throw new SearchException("ERR a shard's part of the search result is damaged or comes from another version");
        }
    }

    public int ReadCount()
    {
        long count = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = Take(1).Span[0];
            count |= (long)(next & 0x7F) << shift;
            Expect(shift < 32 && count <= int.MaxValue);
            if (next < 0x80)
            {
                return (int)count;
            }
        }
    }

    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(Take(sizeof(double)).Span);

    /// <summary>Reads a length-prefixed byte string from the shard's result, without copying it.</summary>
    public ReadOnlyMemory<byte> ReadBytes() => Take(ReadCount());

    public void ExpectEnd() => Expect(_rest.IsEmpty);

    private ReadOnlyMemory<byte> Take(int length)
    {
        Expect(length <= _rest.Length);
        ReadOnlyMemory<byte> taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
