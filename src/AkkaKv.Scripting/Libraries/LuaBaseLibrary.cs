using System.Text;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The global functions of Lua 5.1 that convert numbers or call no script code. The others are in base.lua.</summary>
internal static unsafe class LuaBaseLibrary
{
    private const double TwoToThe64 = 18446744073709551616.0;

    private static ReadOnlySpan<byte> Blanks => " \f\n\r\t\v"u8;

    /// <summary>Pushes the table of the functions.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 64);
        HostFunction.Add(state, "select", &Select);
        HostFunction.Add(state, "tonumber", &ConvertToNumber);
        HostFunction.Add(state, "unpack", &LuaTableLibrary.Unpack);
    }

    private static int Select(LuaRuntime runtime, nint state)
    {
        int count = GetTop(state) - 1;
        if (Type(state, 1) == LuaType.String && BytesOfString(state, 1) is [(byte)'#', ..])
        {
            PushInteger(state, count);
            return 1;
        }

        var arguments = new LuaFunctionArguments(state, "select");
        long first = arguments.Position(1);
        if (first == 0 || first < -count)
        {
            throw arguments.ArgumentError(1, "index out of range");
        }

        return (int)(first < 0 ? -first : Math.Max(count - first + 1, 0));
    }

    private static int ConvertToNumber(LuaRuntime runtime, nint state)
    {
        LuaType radixType = Type(state, 2);
        bool isDecimal = radixType is LuaType.None or LuaType.Nil || (radixType == LuaType.Number && ToNumber(state, 2) == 10);
        double? number;
        switch (Type(state, 1))
        {
            case LuaType.None:
                throw LuaErrorException.Argument(1, "tonumber", "value expected");
            case LuaType.Number when isDecimal:
                SetTop(state, 1);
                return 1;
            case LuaType.String when isDecimal:
                number = ParseDecimal(state, BytesOfString(state, 1));
                break;
            default:
                number = isDecimal ? null : ParseInRadix(new LuaFunctionArguments(state, "tonumber"));
                break;
        }

        if (number is { } value)
        {
            PushNumber(state, value);
        }
        else
        {
            PushNil(state);
        }

        return 1;
    }

    /// <summary>Parses the first argument like C's strtod. Lua 5.4 refuses infinity and NaN, and reads "-0" as an integer, which has no sign.</summary>
    private static double? ParseDecimal(nint state, ReadOnlySpan<byte> text)
    {
        bool isNumber = TryToNumber(state, 1, out double value);
        if (isNumber && value != 0)
        {
            return value;
        }

        _ = WithoutSign(text, out bool isNegative);
        return isNumber ? double.CopySign(0, isNegative ? -1 : 1) : ParseNonFinite(state, 1);
    }

    /// <summary>Reads a string such as <c>+inf</c>, which scripts often get as a bound of scores. Null for any other value.</summary>
    public static double? ParseNonFinite(nint state, int index)
    {
        ReadOnlySpan<byte> word = WithoutSign(Type(state, index) == LuaType.String ? BytesOfString(state, index) : [], out bool isNegative);
        double? size = Ascii.EqualsIgnoreCase(word, "inf"u8) || Ascii.EqualsIgnoreCase(word, "infinity"u8) ? double.PositiveInfinity
            : Ascii.EqualsIgnoreCase(word, "nan"u8) ? double.NaN
            : null;
        return size is null ? null : double.CopySign(size.Value, isNegative ? -1 : 1);
    }

    /// <summary>Parses digits like C's strtoul: a negative number wraps around 2^64, and a larger one saturates.</summary>
    private static double? ParseInRadix(LuaFunctionArguments arguments)
    {
        long radix = arguments.Integer(2);
        ReadOnlySpan<byte> digits = WithoutSign(arguments.Bytes(1), out bool isNegative);
        if (radix is < 2 or > 36)
        {
            throw arguments.ArgumentError(2, "base out of range");
        }

        if (radix == 16 && digits is [(byte)'0', (byte)'x' or (byte)'X', _, ..])
        {
            digits = digits[2..];
        }

        ulong value = 0;
        double size = 0;
        foreach (byte character in digits)
        {
            int digit = char.IsAsciiDigit((char)character) ? character - '0' : char.IsAsciiLetter((char)character) ? (character | 0x20) - 'a' + 10 : 36;
            if (digit >= radix)
            {
                return null;
            }

            value = (value * (ulong)radix) + (ulong)digit;
            size = (size * radix) + digit;
        }

        return digits.IsEmpty ? null : size >= TwoToThe64 ? TwoToThe64 : isNegative ? 0 - value : value;
    }

    private static ReadOnlySpan<byte> WithoutSign(ReadOnlySpan<byte> text, out bool isNegative)
    {
        text = text.Trim(Blanks);
        isNegative = text is [(byte)'-', ..];
        return text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
    }
}
