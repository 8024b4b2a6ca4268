using System.Buffers.Binary;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// Writes strings and encoded values one after another into a reusable array. Each finished string or encoding stays valid until <see cref="Reset"/>.
/// </summary>
internal sealed class ExpressionValueWriter
{
    private const int CapacityMin = 256;
    private const int KeptCapacityMax = 256 * 1024;

    private byte[] _array = [];
    private int _start;
    private int _end;

    /// <summary>The bytes of the text or encoded values currently being built.</summary>
    public ReadOnlySpan<byte> Pending => _array.AsSpan(_start, _end - _start);

    /// <summary>The bytes that <see cref="Encode(in ExpressionValue)"/> writes at most.</summary>
    public static int SizeOf(in ExpressionValue value) => 1 + sizeof(double) + value.Length;

    /// <summary>Appends <paramref name="length"/> bytes to the text being built, for the caller to fill.</summary>
    public Span<byte> Take(int length)
    {
        if (length > _array.Length - _end)
        {
            // When the buffer grows, completed strings are not copied: they stay in the old array, which the values returned earlier still refer to.
            byte[] larger = GC.AllocateUninitializedArray<byte>(Math.Max(Math.Max(CapacityMin, 2 * _end), Pending.Length + length));
            Pending.CopyTo(larger);
            (_array, _start, _end) = (larger, 0, _end - _start);
        }

        _end += length;
        return _array.AsSpan(_end - length, length);
    }

    public void Append(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Take(bytes.Length));

    /// <summary>Appends a value's encoding. Equal values get equal bytes, so the encoding can serve as the key of a group or set.</summary>
    public void Encode(in ExpressionValue value)
    {
        Take(1)[0] = (byte)value.Kind;
        if (value.Kind == ExpressionValueKind.Number)
        {
            // Adding 0.0 turns -0 into 0, so that both zeros get the same encoding.
            BinaryPrimitives.WriteDoubleBigEndian(Take(sizeof(double)), double.IsNaN(value.Number) ? double.NaN : value.Number + 0.0);
        }
        else if (!value.IsNullOrMissing)
        {
            if (value.Kind == ExpressionValueKind.List)
            {
                BinaryPrimitives.WriteInt32BigEndian(Take(sizeof(int)), (int)value.Number);
            }

            BinaryPrimitives.WriteInt32BigEndian(Take(sizeof(int)), value.Length);
            Append(value.Bytes);
        }
    }

    public void Encode(ReadOnlySpan<ExpressionValue> values)
    {
        foreach (ref readonly ExpressionValue value in values)
        {
            Encode(value);
        }
    }

    /// <summary>Finishes the string that is being written to the buffer, and returns it as an expression value.</summary>
    public ExpressionValue Finish()
    {
        ExpressionValue text = ExpressionValue.OfText(_array, _start, _end - _start);
        _start = _end;
        return text;
    }

    /// <summary>Copies <paramref name="text"/> into the buffer and returns it as a text value.</summary>
    public ExpressionValue Copy(ReadOnlySpan<byte> text)
    {
        Append(text);
        return Finish();
    }

    public void Reset()
    {
        (_start, _end) = (0, 0);
        if (_array.Length > KeptCapacityMax)
        {
            _array = [];
        }
    }
}
