using System.Buffers;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The string functions of Lua 5.1, except gmatch and gsub, which are in text.lua. Lua 5.4 matches the patterns.</summary>
internal static unsafe class LuaStringLibrary
{
    private static readonly SearchValues<byte> PatternCharacters = SearchValues.Create("^$*+?.([%-"u8);

    /// <summary>Pushes the table of the functions that scripts call directly.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 16);
        HostFunction.Add(state, "byte", &Byte);
        HostFunction.Add(state, "char", &Char);
        HostFunction.Add(state, "find", &Find);
        HostFunction.Add(state, "format", &LuaStringFormatter.Format);
        HostFunction.Add(state, "len", &Length);
        HostFunction.Add(state, "lower", &Lower);
        HostFunction.Add(state, "match", &Match);
        HostFunction.Add(state, "rep", &Repeat);
        HostFunction.Add(state, "reverse", &Reverse);
        HostFunction.Add(state, "sub", &Substring);
        HostFunction.Add(state, "upper", &Upper);
    }

    /// <summary>Adds the functions that only the prelude and translated code call to the table on top of the stack.</summary>
    public static void AddHelpers(nint state)
    {
        HostFunction.Add(state, "text", &Text);
        HostFunction.Add(state, "join", &Join);
        HostFunction.Add(state, "is_plain_replacement", &IsPlainReplacement);
    }

    /// <summary>The offset of a position that counts from 1, or from the end if it is negative. It is within the string or at its end.</summary>
    private static int StartOf(long position, int length) =>
        (int)(position > 0 ? Math.Min(position - 1, length) : position == 0 ? 0 : Math.Max(length + position, 0));

    /// <summary>The offset behind a position.</summary>
    private static int EndOf(long position, int length) => (int)(position >= 0 ? Math.Min(position, length) : Math.Max(length + position + 1, 0));

    private static int Length(LuaRuntime runtime, nint state)
    {
        PushInteger(state, new LuaFunctionArguments(state, "len").Bytes(1).Length);
        return 1;
    }

    private static int Substring(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "sub");
        ReadOnlySpan<byte> text = arguments.Bytes(1);
        int start = StartOf(arguments.Position(2), text.Length);
        int length = Math.Max(EndOf(arguments.Position(3, -1), text.Length) - start, 0);
        runtime.Allocator.Require(state, length);
        PushBytes(state, text.Slice(start, length));
        return 1;
    }

    private static int Byte(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "byte");
        ReadOnlySpan<byte> text = arguments.Bytes(1);
        long first = arguments.Position(2, 1);
        int start = StartOf(first, text.Length);
        int count = Math.Max(EndOf(arguments.Position(3, first), text.Length) - start, 0);
        if (!HasRoomFor(state, count))
        {
            throw new LuaErrorException("stack overflow (string slice too long)");
        }

        foreach (byte code in text.Slice(start, count))
        {
            PushInteger(state, code);
        }

        return count;
    }

    private static int Char(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "char");
        Span<byte> codes = runtime.Text.Begin(state).Extend(GetTop(state));
        for (int i = 0; i < codes.Length; i++)
        {
            codes[i] = arguments.Integer(i + 1) is >= 0 and <= 255 and long code ? (byte)code : throw arguments.ArgumentError(i + 1, "invalid value");
        }

        return runtime.Text.Push();
    }

    private static int Lower(LuaRuntime runtime, nint state) => ChangeCase(runtime, state, "lower", 'A');

    private static int Upper(LuaRuntime runtime, nint state) => ChangeCase(runtime, state, "upper", 'a');

    private static int ChangeCase(LuaRuntime runtime, nint state, string function, char firstLetter)
    {
        ReadOnlySpan<byte> text = new LuaFunctionArguments(state, function).Bytes(1);
        Span<byte> changed = runtime.Text.Begin(state).Extend(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            changed[i] = (uint)(text[i] - firstLetter) < 26 ? (byte)(text[i] ^ 0x20) : text[i];
        }

        return runtime.Text.Push();
    }

    private static int Reverse(LuaRuntime runtime, nint state)
    {
        ReadOnlySpan<byte> text = new LuaFunctionArguments(state, "reverse").Bytes(1);
        Span<byte> reversed = runtime.Text.Begin(state).Extend(text.Length);
        text.CopyTo(reversed);
        reversed.Reverse();
        return runtime.Text.Push();
    }

    private static int Repeat(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "rep");
        ReadOnlySpan<byte> text = arguments.Bytes(1);
        long count = arguments.Integer(2);
        LuaStringBuilder result = runtime.Text.Begin(state);
        if (count > 0 && text.Length > 0)
        {
            result.Reserve(count <= long.MaxValue / text.Length ? count * text.Length : throw new LuaErrorException("resulting string too large"));
            for (long i = 0; i < count; i++)
            {
                result.Add(text);
            }
        }

        return result.Push();
    }

    /// <summary>Returns the text of a number, and any other value unchanged.</summary>
    private static int Text(LuaRuntime runtime, nint state)
    {
        SetTop(state, 1);
        if (Type(state, 1) == LuaType.Number)
        {
            LuaNumberText.Push(state, ToNumber(state, 1));
        }

        return 1;
    }

    /// <summary>
    /// The operator <c>..</c> for strings and numbers. The last argument describes the operands for error messages. With an operand of another type it returns
    /// nothing, and leaves its arguments to operators.lua, which can call metamethods.
    /// </summary>
    private static int Join(LuaRuntime runtime, nint state)
    {
        int count = GetTop(state);
        LuaStringBuilder result = runtime.Text.Begin(state);
        for (int i = 1; i < count; i++)
        {
            if (!result.TryAddValue(i))
            {
                HandOverOperands(state, count);
                return 0;
            }
        }

        return result.Push();
    }

    private static void HandOverOperands(nint state, int count)
    {
        LuaRegistry.Push(state, RegistrySlot.Handover);
        CreateTable(state, count + 1, 0);
        PushInteger(state, count - 1);
        SetReservedIndex(state, -2, 1);
        for (int i = 1; i <= count; i++)
        {
            PushValue(state, i);
            SetReservedIndex(state, -2, i + 1);
        }

        RawSetIndex(state, -2, (long)HandoverSlot.Operands);
    }

    private static int Find(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "find");
        ReadOnlySpan<byte> text = arguments.Bytes(1);
        ReadOnlySpan<byte> wanted = arguments.Bytes(2);
        int start = StartOf(arguments.Position(3, 1), text.Length);
        if (ToBoolean(state, 4) == 0 && wanted.ContainsAny(PatternCharacters))
        {
            return MatchByLua(runtime, state, RegistrySlot.NativeFind, start);
        }

        int found = text[start..].IndexOf(wanted);
        if (found < 0)
        {
            PushNil(state);
            return 1;
        }

        PushInteger(state, start + found + 1);
        PushInteger(state, start + found + wanted.Length);
        return 2;
    }

    private static int Match(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "match");
        int length = arguments.Bytes(1).Length;
        arguments.Bytes(2);
        return MatchByLua(runtime, state, RegistrySlot.NativeMatch, StartOf(arguments.Position(3, 1), length));
    }

    /// <summary>Passes the start in place of the script's argument, because Lua 5.4 refuses a fraction and finds nothing from past the end.</summary>
    private static int MatchByLua(LuaRuntime runtime, nint state, RegistrySlot function, int start)
    {
        // Lua 5.1 always refuses a malformed pattern. Earlier releases gave nil if the start was a string and past the end; scripts may rely on that.
        bool toleratesErrors = Type(state, 3) == LuaType.String && ToInteger(state, 3) > start + 1;
        SetTop(state, 2);
        PushInteger(state, start + 1);
        if (!toleratesErrors)
        {
            return NativeStringFunction.Call(state, runtime.Allocator, function, 3);
        }

        if (NativeStringFunction.Run(state, runtime.Allocator, function, 3) != 0)
        {
            SetTop(state, 0);
            PushNil(state);
        }

        return GetTop(state);
    }

    /// <summary>Whether the subject and the replacement of a gsub are strings, and the replacement has no escapes. Then 5.4 treats them as 5.1 does.</summary>
    private static int IsPlainReplacement(LuaRuntime runtime, nint state)
    {
        PushBoolean(state, Type(state, 1) == LuaType.String && Type(state, 2) == LuaType.String && !BytesOfString(state, 2).Contains((byte)'%') ? 1 : 0);
        return 1;
    }
}
