using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>
/// Builds the result of a string function in native memory, within Lua's memory limit. One is enough for a Lua state, because its users run no script code.
/// </summary>
internal sealed unsafe class LuaStringBuilder(LuaAllocator allocator) : IDisposable
{
    private const int KeptBytes = 1024 * 1024;

    private byte* _bytes;
    private long _capacity;
    private long _length;
    private nint _state;

    /// <summary>Starts an empty string for a state or coroutine.</summary>
    public LuaStringBuilder Begin(nint state)
    {
        (_state, _length) = (state, 0);
        return this;
    }

    public void Add(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Extend(bytes.Length));

    public void Add(byte value) => Extend(1)[0] = value;

    /// <summary>Adds the string or number at a stack index. Returns false for a value of another type.</summary>
    public bool TryAddValue(int index)
    {
        switch (Type(_state, index))
        {
            case LuaType.String:
                Add(BytesOfString(_state, index));
                return true;
            case LuaType.Number:
                Shorten(LuaNumberText.LengthMax - LuaNumberText.Write(_state, ToNumber(_state, index), Extend(LuaNumberText.LengthMax)));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Adds bytes that the caller fills in.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Extend(int count)
    {
        Reserve(count);
        _length += count;
        return new Span<byte>(_bytes + _length - count, count);
    }

    /// <summary>Makes room for further bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Reserve(long count)
    {
        if (count > _capacity - _length)
        {
            Grow(_length + count);
        }
    }

    /// <summary>Takes back the last bytes.</summary>
    public void Shorten(int count) => _length -= count;

    /// <summary>Pushes the string, and returns 1 as the number of results.</summary>
    public int Push()
    {
        allocator.Require(_state, _length);
        PushString(_state, _bytes, (nuint)_length);
        Trim();
        return 1;
    }

    /// <summary>Frees the buffer if it is large.</summary>
    public void Trim()
    {
        if (_capacity > KeptBytes)
        {
            Dispose();
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Dispose()
    {
        NativeMemory.Free(_bytes);
        _bytes = null;
        _capacity = _length = 0;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow(long needed)
    {
        allocator.Require(_state, needed);
        long capacity = Math.Max(needed, Math.Min(2 * _capacity, allocator.LimitBytes));
        try
        {
            _bytes = (byte*)NativeMemory.Realloc(_bytes, (nuint)capacity);
            _capacity = capacity;
        }
        catch (OutOfMemoryException)
        {
            throw LuaErrorException.OutOfMemory();
        }
    }
}
