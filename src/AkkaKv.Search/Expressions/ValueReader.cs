using System.Buffers.Binary;

namespace AkkaKv.Search.Expressions;

/// <summary>Reads what <see cref="ValueWriter"/> has encoded, without copying. The bytes may come from another server, so every length is checked.</summary>
internal struct ValueReader(byte[] array, int start, int length)
{
    private readonly int _end = start + length;
    private int _position = start;

    public ValueReader(byte[] array)
        : this(array, 0, array.Length)
    {
    }

    public readonly bool IsAtEnd => _position == _end;

    /// <summary>The error for a shard's partial aggregation result that is not in the encoding that this release writes.</summary>
    public static SearchException Damaged() => new("A shard's part of the aggregation is damaged");

    public Value Read()
    {
        switch ((ValueKind)Take(1)[0])
        {
            case ValueKind.Missing:
                return default;
            case ValueKind.Null:
                return Value.Null;
            case ValueKind.Number:
                return Value.Of(BinaryPrimitives.ReadDoubleBigEndian(Take(sizeof(double))));
            case ValueKind.Text:
                return ReadText();
            case ValueKind.List:
                int count = BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));
                Value items = ReadText();
                return (uint)count <= items.Length ? items.AsList(count) : throw Damaged();
            default:
                throw Damaged();
        }
    }

    /// <summary>
    /// Reads one item of an encoded list value, and rejects an item that is itself a list. Code that processes lists therefore needs no recursion.
    /// </summary>
    public Value ReadItem() => Read() is { Kind: not ValueKind.List } item ? item : throw Damaged();

    public void Read(Span<Value> values)
    {
        foreach (ref Value value in values)
        {
            value = Read();
        }
    }

    private Value ReadText()
    {
        int count = BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));
        Take(count);
        return Value.OfText(array, _position - count, count);
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if ((uint)count > (uint)(_end - _position))
        {
            throw Damaged();
        }

        _position += count;
        return array.AsSpan(_position - count, count);
    }
}
