using System.Buffers.Binary;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>The labels of a series, in the order in which they were given. Names and values alternate, each after its length in four bytes.</summary>
internal ref struct LabelSet(ReadOnlySpan<byte> bytes)
{
    public const int BytesMax = 16 * 1024 * 1024;

    private int _position;

    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    public ReadOnlySpan<byte> Name { get; private set; }

    public ReadOnlySpan<byte> Value { get; private set; }

    public readonly int Count
    {
        get
        {
            var count = 0;
            for (var labels = new LabelSet(Bytes); labels.MoveNext();)
            {
                count++;
            }

            return count;
        }
    }

    /// <summary>The bytes that a name or a value takes.</summary>
    public static int SizeOf(ReadOnlySpan<byte> text) => sizeof(int) + text.Length;

    /// <summary>Writes a name or a value, and returns its size.</summary>
    public static int Write(ReadOnlySpan<byte> text, Span<byte> target)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, text.Length);
        text.CopyTo(target[sizeof(int)..]);
        return SizeOf(text);
    }

    /// <summary>Whether bytes from outside consist of whole labels.</summary>
    public static bool IsValid(ReadOnlySpan<byte> bytes)
    {
        var count = 0;
        while (BinaryPrimitives.TryReadUInt32LittleEndian(bytes, out var length) && length <= bytes.Length - sizeof(int))
        {
            bytes = bytes[(sizeof(int) + (int)length)..];
            count++;
        }

        return bytes.IsEmpty && count % 2 == 0;
    }

    /// <summary>Sets <see cref="Name"/> and <see cref="Value"/> to the next label.</summary>
    public bool MoveNext()
    {
        if (_position == Bytes.Length)
        {
            return false;
        }

        Name = TextAt(_position);
        Value = TextAt(_position + SizeOf(Name));
        _position += SizeOf(Name) + SizeOf(Value);
        return true;
    }

    public readonly bool TryFind(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        for (var labels = new LabelSet(Bytes); labels.MoveNext();)
        {
            if (labels.Name.SequenceEqual(name))
            {
                value = labels.Value;
                return true;
            }
        }

        value = default;
        return false;
    }

    private readonly ReadOnlySpan<byte> TextAt(int position) => Bytes.Slice(position + sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(Bytes[position..]));
}
