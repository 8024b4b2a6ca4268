using System.Buffers.Binary;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// Reads what <see cref="ExpressionValueWriter"/> has encoded, without copying. The bytes may come from another server, so every length is checked.
/// </summary>
internal struct ExpressionValueReader(byte[] array, int start, int length)
{
    private readonly int _end = start + length;
    private int _position = start;

    public ExpressionValueReader(byte[] array)
        : this(array, 0, array.Length)
    {
    }

    public readonly bool IsAtEnd => _position == _end;

    /// <summary>The error for a shard's partial aggregation result that is not in the encoding that this release writes.</summary>
    public static SearchException Damaged() => new("A shard's part of the aggregation is damaged");

    public ExpressionValue Read()
    {
        switch ((ExpressionValueKind)Take(1)[0])
        {
            case ExpressionValueKind.Missing:
                return default;
            case ExpressionValueKind.Null:
                return ExpressionValue.Null;
            case ExpressionValueKind.Number:
                return ExpressionValue.Of(BinaryPrimitives.ReadDoubleBigEndian(Take(sizeof(double))));
            case ExpressionValueKind.Text:
                return ReadText();
            case ExpressionValueKind.List:
                int count = BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));
                ExpressionValue items = ReadText();
                return (uint)count <= items.Length ? items.AsList(count) : throw Damaged();
            default:
                throw Damaged();
        }
    }

    /// <summary>
    /// Reads one item of an encoded list value, and rejects an item that is itself a list. Code that processes lists therefore needs no recursion.
    /// </summary>
    public ExpressionValue ReadItem() => Read() is { Kind: not ExpressionValueKind.List } item ? item : throw Damaged();

    public void Read(Span<ExpressionValue> values)
    {
        foreach (ref ExpressionValue value in values)
        {
            value = Read();
        }
    }

    private ExpressionValue ReadText()
    {
        int count = BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));
        Take(count);
        return ExpressionValue.OfText(array, _position - count, count);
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
