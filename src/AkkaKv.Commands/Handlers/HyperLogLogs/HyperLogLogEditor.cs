using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>Raises registers of a HyperLogLog in place. The value may have spare bytes at its end until <see cref="Complete"/> trims them.</summary>
internal ref struct HyperLogLogEditor
{
    // How many extra bytes are reserved each time a sparse HyperLogLog grows, so that it is not resized for every element.
    private const int GrowthSlackBytes = 24;

    private readonly CommandContext _context;
    private readonly ReadOnlySpan<byte> _key;
    private Span<byte> _buffer;
    private int _length;
    private SparseRegisterLocation _last;

    private HyperLogLogEditor(CommandContext context, ReadOnlySpan<byte> key, Span<byte> buffer)
    {
        _context = context;
        _key = key;
        _buffer = buffer;
        _length = buffer.Length;
    }

    /// <summary>The HyperLogLog's current bytes, without the spare bytes.</summary>
    public readonly ReadOnlySpan<byte> Value => _buffer[.._length];

    /// <summary>Opens a key's HyperLogLog for editing. A missing key gets an empty HyperLogLog.</summary>
    public static HyperLogLogEditor Open(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry)
    {
        if (entry.Exists)
        {
            Range? written = HyperLogLogFormat.IsDense(entry.StringValue) ? ..HyperLogLogFormat.HeaderSize : null;
            return new HyperLogLogEditor(context, key, context.OpenString(key, entry.StringValue.Length, written));
        }

        Span<byte> value = context.OpenString(key, HyperLogLogFormat.HeaderSize + SparseRegisters.EmptySize);
        HyperLogLogFormat.WriteSparseHeader(value);
        SparseRegisters.WriteEmpty(value[HyperLogLogFormat.HeaderSize..]);
        return new HyperLogLogEditor(context, key, value);
    }

    /// <summary>
    /// Raises a HyperLogLog register to at least <paramref name="value"/>. The sparse encoding is converted to the dense one in the same cases as in Redis.
    /// </summary>
    public RegisterUpdateResult Raise(int register, byte value)
    {
        if (HyperLogLogFormat.IsDense(_buffer))
        {
            return RaiseDense(register, value);
        }

        int header = HyperLogLogFormat.HeaderSize;
        if (value <= SparseRegisterRun.MaxValue)
        {
            if (!_last.TryFindNext(_buffer[header.._length], register, out SparseRegisterLocation position))
            {
                return RegisterUpdateResult.Damaged;
            }

            _last = position;
            if (position.Run.Value >= value)
            {
                return RegisterUpdateResult.Unchanged;
            }

            if (_buffer.Length < _length + SparseRegisters.MaxGrowth)
            {
                _buffer = _context.OpenString(_key, _length + GrowthSlackBytes);
            }

            long limit = _context.Settings.HllSparseMaxBytes - header;
            int length = SparseRegisters.Raise(_buffer[header..], _length - header, position, register, value, limit);
            if (length >= 0)
            {
                _length = header + length;
                HyperLogLogFormat.MarkStale(_buffer);
                return RegisterUpdateResult.Raised;
            }
        }

        return TryMakeDense() ? Raise(register, value) : RegisterUpdateResult.Damaged;
    }

    /// <summary>Raises every register to its byte in <paramref name="maxima"/>, which must not be lower than the register.</summary>
    public void RaiseAll(scoped ReadOnlySpan<byte> maxima)
    {
        for (int i = 0; !HyperLogLogFormat.IsDense(_buffer); i++)
        {
            int zeros = maxima[i..].IndexOfAnyExcept((byte)0);
            if (zeros < 0)
            {
                return;
            }

            i += zeros;
            Raise(i, maxima[i]);
        }

        DenseRegisters.SetAll(_context.OpenString(_key, _length)[HyperLogLogFormat.HeaderSize..], maxima);
    }

    /// <summary>Converts a sparse HyperLogLog to the dense encoding and keeps its cached estimate. Returns false if the value is corrupt.</summary>
    public bool TryMakeDense()
    {
        if (HyperLogLogFormat.IsDense(_buffer))
        {
            return true;
        }

        Span<byte> dense = stackalloc byte[DenseRegisters.Size];
        dense.Clear();
        if (!SparseRegisters.TryWriteDense(_buffer[HyperLogLogFormat.HeaderSize.._length], dense))
        {
            return false;
        }

        _length = HyperLogLogFormat.DenseSize;
        _buffer = _context.OpenString(_key, _length);
        HyperLogLogFormat.MarkDense(_buffer);
        dense.CopyTo(_buffer[HyperLogLogFormat.HeaderSize..]);
        return true;
    }

    /// <summary>Invalidates the HyperLogLog's cached cardinality estimate.</summary>
    public readonly void MarkStale() => HyperLogLogFormat.MarkStale(_buffer);

    /// <summary>
    /// Trims the unused bytes that were reserved at the end of the HyperLogLog for growth. Must always be called after editing, even after a failure.
    /// </summary>
    public void Complete()
    {
        if (_buffer.Length != _length)
        {
            _buffer = _context.OpenString(_key, _length);
        }
    }

    private readonly RegisterUpdateResult RaiseDense(int register, byte value)
    {
        Span<byte> registers = _buffer[HyperLogLogFormat.HeaderSize..];
        if (DenseRegisters.Get(registers, register) >= value)
        {
            return RegisterUpdateResult.Unchanged;
        }

        int start = HyperLogLogFormat.HeaderSize + DenseRegisters.OffsetOf(register);
        _context.Database.BeforeStringWrite(_key, start..(start + 2));
        DenseRegisters.Set(registers, register, value);
        return RegisterUpdateResult.Raised;
    }
}

/// <summary>The result of trying to raise a HyperLogLog register to a new value.</summary>
internal enum RegisterUpdateResult
{
    /// <summary>The HyperLogLog register already had at least the new value, and was not changed.</summary>
    Unchanged,

    /// <summary>The HyperLogLog register was raised to the new value.</summary>
    Raised,

    /// <summary>The HyperLogLog is corrupt and was not changed.</summary>
    Damaged,
}
