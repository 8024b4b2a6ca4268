using System.Buffers.Binary;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// Writes strings and encoded values one after another into a reusable array. Each finished string or encoding stays valid until <see cref="Reset"/>.
/// </summary>
/// <param name="charge">Is told how many bytes the writer is about to allocate, or, as a negative number, has dropped; null if they are not counted.</param>
internal sealed class ExpressionValueWriter(Action<long>? charge = null)
{
    private const int CapacityMin = 256;
    private const int KeptCapacityMax = 256 * 1024;

    private byte[] _array = [];
    private int _start;
    private int _end;
    private long _chargedBytes;

    /// <summary>The bytes of the text or encoded values currently being built.</summary>
    public ReadOnlySpan<byte> Pending => _array.AsSpan(_start, _end - _start);

    /// <summary>The bytes that can be appended without a new array.</summary>
    public int Room => _array.Length - _end;

    /// <summary>The bytes that <see cref="Encode(in ExpressionValue)"/> writes.</summary>
    public static int SizeOf(in ExpressionValue value) => value.Kind switch
    {
        ExpressionValueKind.Number => 1 + sizeof(double),
        ExpressionValueKind.Text => 1 + sizeof(int) + value.Length,
        ExpressionValueKind.List => 1 + (2 * sizeof(int)) + value.Length,
        _ => 1,
    };

    public static long SizeOf(ReadOnlySpan<ExpressionValue> values)
    {
        long size = 0;
        foreach (ref readonly ExpressionValue value in values)
        {
            size += SizeOf(value);
        }

        return size;
    }

    /// <summary>Writes on at the start of the caller's array, so that a value of known size is not built elsewhere and then copied.</summary>
    public void WriteInto(byte[] array) => (_array, _start, _end) = (array, 0, 0);

    /// <summary>Makes room for <paramref name="length"/> more bytes at once, so that many appends do not double the array again and again.</summary>
    public void Reserve(int length)
    {
        if (length <= Room)
        {
            return;
        }

        int capacity = Math.Max(Math.Max(CapacityMin, 2 * _end), Pending.Length + length);
        charge?.Invoke(capacity);
        _chargedBytes += capacity;

        // When the buffer grows, completed strings are not copied: they stay in the old array, which the values returned earlier still refer to.
        byte[] larger = GC.AllocateUninitializedArray<byte>(capacity);
        Pending.CopyTo(larger);
        (_array, _start, _end) = (larger, 0, _end - _start);
    }

    /// <summary>Appends <paramref name="length"/> bytes to the text being built, for the caller to fill.</summary>
    public Span<byte> Take(int length)
    {
        if (length > Room)
        {
            Reserve(length);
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
        Reserve((int)Math.Min(SizeOf(values), Array.MaxLength));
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
            charge?.Invoke(-_chargedBytes);
            _chargedBytes = 0;
        }
    }
}
