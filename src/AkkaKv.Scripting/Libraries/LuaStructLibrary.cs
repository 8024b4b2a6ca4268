using System.Buffers.Binary;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The Lua library <c>struct</c>, which packs and unpacks C structures as described by a format string.</summary>
internal static unsafe class LuaStructLibrary
{
    /// <summary>Pushes the table of the <c>struct</c> library's functions onto the Lua stack.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 4);
        HostFunction.Add(state, "pack", &Pack);
        HostFunction.Add(state, "unpack", &Unpack);
        HostFunction.Add(state, "size", &Size);
    }

    private static int Pack(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "pack");
        var format = new StructFormatParser(arguments.Bytes(1), "pack");
        ByteBuilder output = runtime.Scratch;
        output.Clear();
        int next = 2;
        while (format.Next())
        {
            for (int padding = format.Padding(output.Length); padding > 0; padding--)
            {
                output.Add(0);
            }

            switch ((char)format.Letter)
            {
                case 'b' or 'B' or 'h' or 'H' or 'l' or 'L' or 'T' or 'i' or 'I':
                    WriteInteger(output, arguments.Number(next++), format.Size, format.IsLittleEndian);
                    break;
                case 'x':
                    output.Add(0);
                    break;
                case 'f' or 'd':
                    WriteFloat(output, arguments.Number(next++), format.Size, format.IsLittleEndian);
                    break;
                case 'c' or 's':
                    ReadOnlySpan<byte> text = arguments.Bytes(next++);
                    int length = format.Size == 0 ? text.Length : format.Size;
                    if (text.Length < length)
                    {
                        throw arguments.ArgumentError(next, "string too short");
                    }

                    output.Add(text[..length]);
                    if (format.Letter == 's')
                    {
                        output.Add(0);
                    }

                    break;
            }
        }

        PushBytes(state, output.Written);
        return 1;
    }

    private static void WriteInteger(ByteBuilder output, double number, int size, bool isLittleEndian)
    {
        ulong value = number < 0 ? (ulong)LuaToRespConverter.Truncate(number) : number < 18446744073709551616.0 ? (ulong)number : 0;
        Span<byte> bytes = stackalloc byte[StructFormatParser.IntegerSizeMax];
        bytes.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, value);
        bytes = bytes[..size];
        if (!isLittleEndian)
        {
            bytes.Reverse();
        }

        output.Add(bytes);
    }

    private static void WriteFloat(ByteBuilder output, double number, int size, bool isLittleEndian)
    {
        Span<byte> bytes = stackalloc byte[8];
        if (size == 4)
        {
            BinaryPrimitives.WriteSingleLittleEndian(bytes, (float)number);
        }
        else
        {
            BinaryPrimitives.WriteDoubleLittleEndian(bytes, number);
        }

        bytes = bytes[..size];
        if (!isLittleEndian)
        {
            bytes.Reverse();
        }

        output.Add(bytes);
    }

    private static int Unpack(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "unpack");
        var format = new StructFormatParser(arguments.Bytes(1), "unpack");
        ReadOnlySpan<byte> data = arguments.Bytes(2);
        long position = arguments.Integer(3, 1) - 1;
        if (position < 0)
        {
            throw arguments.ArgumentError(3, "offset must be 1 or greater");
        }

        int count = 0;
        while (format.Next())
        {
            position += format.Padding(position);
            int size = format.Size;
            CheckRoom(arguments, data, position, size);
            if (CheckStack(state, 4) == 0)
            {
                throw new LuaErrorException("stack overflow (too many results)");
            }

            ReadOnlySpan<byte> bytes = data.Slice((int)position, size);
            switch ((char)format.Letter)
            {
                case 'b' or 'B' or 'h' or 'H' or 'l' or 'L' or 'T' or 'i' or 'I':
                    PushNumber(state, ReadInteger(bytes, format.IsLittleEndian, char.IsAsciiLetterLower((char)format.Letter)));
                    count++;
                    break;
                case 'f' or 'd':
                    PushNumber(state, ReadFloat(bytes, format.IsLittleEndian));
                    count++;
                    break;
                case 'c':
                    if (size == 0)
                    {
                        if (count == 0 || Type(state, -1) != LuaType.Number)
                        {
                            throw new LuaErrorException("format 'c0' needs a previous size");
                        }

                        size = (int)Math.Clamp(ToNumber(state, -1), -1, int.MaxValue);
                        Pop(state, 1);
                        count--;
                        CheckRoom(arguments, data, position, size);
                    }

                    PushBytes(state, data.Slice((int)position, size));
                    count++;
                    break;
                case 's':
                    size = data[(int)position..].IndexOf((byte)0);
                    if (size < 0)
                    {
                        throw new LuaErrorException("unfinished string in data");
                    }

                    PushBytes(state, data.Slice((int)position, size));
                    count++;
                    size++;
                    break;
            }

            position += size;
        }

        PushNumber(state, position + 1);
        return count + 1;
    }

    private static void CheckRoom(LuaFunctionArguments arguments, ReadOnlySpan<byte> data, long position, int size)
    {
        if (size < 0 || size > data.Length || position > data.Length - size)
        {
            throw arguments.ArgumentError(2, "data string too short");
        }
    }

    private static double ReadInteger(ReadOnlySpan<byte> bytes, bool isLittleEndian, bool isSigned)
    {
        ulong value = 0;
        for (int i = 0; i < bytes.Length; i++)
        {
            value = (value << 8) | bytes[isLittleEndian ? bytes.Length - 1 - i : i];
        }

        if (!isSigned)
        {
            return value;
        }

        int unused = Math.Max(0, 64 - 8 * bytes.Length);
        return (long)(value << unused) >> unused;
    }

    private static double ReadFloat(ReadOnlySpan<byte> bytes, bool isLittleEndian) => (bytes.Length, isLittleEndian) switch
    {
        (4, true) => BinaryPrimitives.ReadSingleLittleEndian(bytes),
        (4, false) => BinaryPrimitives.ReadSingleBigEndian(bytes),
        (_, true) => BinaryPrimitives.ReadDoubleLittleEndian(bytes),
        _ => BinaryPrimitives.ReadDoubleBigEndian(bytes),
    };

    private static int Size(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "size");
        var format = new StructFormatParser(arguments.Bytes(1), "size");
        long position = 0;
        while (format.Next())
        {
            if (format.Letter == 's' || (format.Letter == 'c' && format.Size == 0))
            {
                throw arguments.ArgumentError(1, $"option '{(format.Letter == 's' ? "s" : "c0")}' has no fixed size");
            }

            position += format.Padding(position) + format.Size;
        }

        PushNumber(state, position);
        return 1;
    }
}

/// <summary>Iterates over a <c>struct</c> format string. Letters that only set an option are applied and skipped.</summary>
internal ref struct StructFormatParser(ReadOnlySpan<byte> format, string function)
{
    /// <summary>The maximum size of a packed integer in bytes.</summary>
    public const int IntegerSizeMax = 32;

    private const int NativeAlignment = 8;

    private readonly ReadOnlySpan<byte> _format = format;
    private int _position;
    private int _alignment = 1;

    /// <summary>The letter of the <c>struct</c> format string that describes the current data item.</summary>
    public byte Letter { get; private set; }

    /// <summary>The size in bytes of the current data item of the <c>struct</c> format string; 0 if it depends on the value.</summary>
    public int Size { get; private set; }

    public bool IsLittleEndian { get; private set; } = BitConverter.IsLittleEndian;

    /// <summary>Advances to the next letter of the format string that describes a data item. Returns false at the end of the format string.</summary>
    public bool Next()
    {
        while (_position < _format.Length && _format[_position] != 0)
        {
            Letter = _format[_position++];
            switch ((char)Letter)
            {
                case 'b' or 'B' or 'x':
                    Size = 1;
                    return true;
                case 'h' or 'H':
                    Size = 2;
                    return true;
                case 'l' or 'L' or 'T' or 'd':
                    Size = 8;
                    return true;
                case 'f':
                    Size = 4;
                    return true;
                case 's':
                    Size = 0;
                    return true;
                case 'c':
                    Size = ReadCount(1);
                    return true;
                case 'i' or 'I':
                    Size = ReadCount(4);
                    return Size <= IntegerSizeMax
                        ? true
                        : throw new LuaErrorException($"integral size {Size} is larger than limit of {IntegerSizeMax}");
                case ' ':
                    break;
                case '>':
                    IsLittleEndian = false;
                    break;
                case '<':
                    IsLittleEndian = true;
                    break;
                case '!':
                    _alignment = ReadCount(NativeAlignment);
                    if (_alignment == 0 || !System.Numerics.BitOperations.IsPow2(_alignment))
                    {
                        throw new LuaErrorException($"alignment {_alignment} is not a power of 2");
                    }

                    break;
                default:
                    throw LuaErrorException.Argument(1, function, $"invalid format option '{(char)Letter}'");
            }
        }

        return false;
    }

    /// <summary>The padding bytes needed at <paramref name="position"/> to align the current data item of the <c>struct</c> format string.</summary>
    public readonly int Padding(long position)
    {
        if (Size == 0 || Letter == 'c')
        {
            return 0;
        }

        int size = Math.Min(Size, _alignment);
        return (int)((size - (position & (size - 1))) & (size - 1));
    }

    private int ReadCount(int otherwise)
    {
        if (_position == _format.Length || !char.IsAsciiDigit((char)_format[_position]))
        {
            return otherwise;
        }

        long count = 0;
        while (_position < _format.Length && char.IsAsciiDigit((char)_format[_position]))
        {
            count = count * 10 + _format[_position++] - '0';
            if (count > int.MaxValue)
            {
                throw new LuaErrorException("integral size overflow");
            }
        }

        return (int)count;
    }
}
