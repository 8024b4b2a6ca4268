using System.Buffers.Text;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>
/// string.format of Lua 5.1. The rarer conversions, and those with flags or a width, go to Lua 5.4's format, and so to C's printf.
/// </summary>
internal readonly ref struct LuaStringFormatter(nint state, LuaAllocator allocator, LuaStringBuilder result)
{
    /// <summary>Lua 5.1 bypasses printf for strings of this length, unless the conversion has a precision.</summary>
    private const int UnformattedLengthMin = 100;

    private readonly LuaFunctionArguments _arguments = new(state, "format");

    public static int Format(LuaRuntime runtime, nint state) => new LuaStringFormatter(state, runtime.Allocator, runtime.Text.Begin(state)).Format();

    /// <summary>The length of the percent sign, flags, width and precision at the start of a text.</summary>
    private static int ModifiersLength(ReadOnlySpan<byte> text)
    {
        int length = 1;
        while (length < text.Length && text[length] is (byte)'-' or (byte)'+' or (byte)' ' or (byte)'#' or (byte)'0')
        {
            length++;
        }

        length = SkipDigits(text, length);
        return length < text.Length && text[length] == '.' ? SkipDigits(text, length + 1) : length;
    }

    private static int SkipDigits(ReadOnlySpan<byte> text, int position)
    {
        while (position < text.Length && char.IsAsciiDigit((char)text[position]))
        {
            position++;
        }

        return position;
    }

    private int Format()
    {
        ReadOnlySpan<byte> rest = _arguments.Bytes(1);
        int count = GetTop(state);
        int index = 1;
        while (rest.IndexOf((byte)'%') is >= 0 and int start)
        {
            result.Add(rest[..start]);
            rest = rest[start..];
            if (rest is [_, (byte)'%', ..])
            {
                result.Add((byte)'%');
                rest = rest[2..];
                continue;
            }

            if (++index > count)
            {
                throw _arguments.ArgumentError(index, "no value");
            }

            int length = ModifiersLength(rest) + 1;
            if (length > rest.Length)
            {
                throw new LuaErrorException("invalid option '%' to 'format'");
            }

            Convert(rest[..length], index);
            rest = rest[length..];
        }

        result.Add(rest);
        return result.Push();
    }

    private void Convert(ReadOnlySpan<byte> specification, int index)
    {
        switch ((char)specification[^1])
        {
            case 'd' or 'i' or 'u' when specification.Length == 2:
                long value = _arguments.Integer(index);
                Utf8Formatter.TryFormat(value, result.Extend(LuaNumberText.LengthMax), out int length);
                result.Shorten(LuaNumberText.LengthMax - length);
                break;
            case 'c' when _arguments.Integer(index) == 0:
                // Lua 5.1 takes printf's output as a C string, which ends at this zero byte.
                break;
            case 'c' or 'd' or 'i' or 'o' or 'u' or 'x' or 'X':
                PushInteger(state, _arguments.Integer(index));
                AddByLua(specification);
                break;
            case 'e' or 'E' or 'f' or 'g' or 'G':
                // Adding 0 drops the sign of a negative zero.
                AddFloat(specification, _arguments.Number(index) + 0.0);
                break;
            case 's':
                AddString(specification, index);
                break;
            case 'q':
                AddQuoted(_arguments.Bytes(index));
                break;
            case char other:
                throw new LuaErrorException($"invalid option '%{other}' to 'format'");
        }
    }

    private void AddFloat(ReadOnlySpan<byte> specification, double value)
    {
        int decimals = specification switch
        {
            [_, (byte)'f'] => 6,
            [_, (byte)'.', >= (byte)'0' and <= (byte)'9' and byte digit, (byte)'f'] => digit - '0',
            _ => -1,
        };
        if (decimals >= 0 && Math.Abs(value) is 0 or (>= 1e-9 and < 1e9))
        {
            result.Shorten(LuaNumberText.LengthMax - LuaNumberText.WriteFixed(value, decimals, result.Extend(LuaNumberText.LengthMax)));
            return;
        }

        PushNumber(state, value);
        AddByLua(specification);
    }

    private void AddString(ReadOnlySpan<byte> specification, int index)
    {
        if (specification.Length == 2 && Type(state, index) == LuaType.Number)
        {
            result.TryAddValue(index);
            return;
        }

        ReadOnlySpan<byte> text = _arguments.Bytes(index);
        if ((text.Length < UnformattedLengthMin || specification.Contains((byte)'.')) && text.IndexOf((byte)0) is >= 0 and int zero)
        {
            text = text[..zero];
        }

        if (specification.Length == 2)
        {
            result.Add(text);
            return;
        }

        PushBytes(state, text);
        AddByLua(specification);
    }

    private void AddQuoted(ReadOnlySpan<byte> text)
    {
        result.Add((byte)'"');
        while (text.IndexOfAny("\"\\\n\r\0"u8) is >= 0 and int special)
        {
            result.Add(text[..special]);
            result.Add((byte)'\\');
            result.Add(text[special] switch
            {
                (byte)'\r' => "r"u8,
                0 => "000"u8,
                _ => text.Slice(special, 1),
            });
            text = text[(special + 1)..];
        }

        result.Add(text);
        result.Add((byte)'"');
    }

    /// <summary>Pops a value and formats it.</summary>
    private void AddByLua(ReadOnlySpan<byte> specification)
    {
        // %u is printed as a signed number.
        PushBytes(state, specification[^1] == 'u' ? [.. specification[..^1], (byte)'d'] : specification);
        Rotate(state, -2, 1);
        NativeStringFunction.Call(state, allocator, RegistrySlot.NativeFormat, 2);
        result.Add(BytesOfString(state, -1));
        Pop(state, 1);
    }
}
