using System.Runtime.CompilerServices;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Native;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Runtime;

/// <summary>
/// Converts a Lua value to a RESP reply by Redis's rules. Numbers are truncated to integers. True becomes 1 and false becomes null, unless the script uses
/// RESP3, which has booleans. A table becomes an array up to its first nil, unless a field named <c>err</c>, <c>ok</c>, <c>double</c>, <c>map</c>, <c>set</c>,
/// <c>big_number</c> or <c>verbatim_string</c> selects another reply type.
/// </summary>
internal readonly struct LuaToRespConverter(nint state, ReplyWriter reply, int scriptRespVersion, ErrorKind errorKind)
{
    /// <summary>
    /// The maximum nesting depth of Lua tables in a script's reply. Deeper nesting gets the same error text as in Redis, which stops at a similar depth.
    /// </summary>
    private const int DepthMax = 2000;

    /// <summary>Pops the value on top of the Lua stack and writes it as a reply.</summary>
    public void Write() => Write(0);

    private void Write(int depth)
    {
        LuaType type = Type(state, -1);
        if (depth == DepthMax || (type == LuaType.Table && CheckStack(state, 6) == 0))
        {
            reply.Error("ERR reached lua stack limit"u8);
            Pop(state, 1);
            return;
        }

        switch (type)
        {
            case LuaType.String:
                reply.Bulk(BytesOfString(state, -1));
                break;
            case LuaType.Number:
                reply.Integer(Truncate(ToNumber(state, -1)));
                break;
            case LuaType.Boolean:
                bool value = ToBoolean(state, -1) != 0;
                if (scriptRespVersion == 3)
                {
                    reply.Boolean(value);
                }
                else if (value)
                {
                    reply.Integer(1);
                }
                else
                {
                    reply.NullBulk();
                }

                break;
            case LuaType.Table:
                WriteTable(depth);
                break;
            default:
                reply.NullBulk();
                break;
        }

        Pop(state, 1);
    }

    /// <summary>Truncates a number like a C cast on x86-64: a value out of range becomes the lowest integer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Truncate(double value) => Math.Abs(value) < 9223372036854775808.0 ? double.ConvertToIntegerNative<long>(value) : long.MinValue;

    private void WriteTable(int depth)
    {
        if (PushField(RegistrySlot.Err, LuaType.String))
        {
            reply.Error(CString.Of(ToBytes(state, -1)).TrimEnd("\r\n"u8), depth == 0 ? errorKind : ErrorKind.None);
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.Ok, LuaType.String))
        {
            WriteStatus(CString.Of(ToBytes(state, -1)));
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.Double, LuaType.Number))
        {
            reply.Double(ToNumber(state, -1));
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.Map, LuaType.Table))
        {
            WriteEntries(depth, withValues: true);
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.Set, LuaType.Table))
        {
            WriteEntries(depth, withValues: false);
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.BigNumber, LuaType.String))
        {
            WriteBigNumber(ToBytes(state, -1));
            Pop(state, 1);
        }
        else if (PushField(RegistrySlot.VerbatimString, LuaType.Table))
        {
            bool isWritten = TryWriteVerbatim();
            Pop(state, 1);
            if (!isWritten)
            {
                WriteArray(depth);
            }
        }
        else
        {
            WriteArray(depth);
        }
    }

    /// <summary>Pushes a field of the table on top of the Lua stack, if the field has the given type.</summary>
    private bool PushField(RegistrySlot name, LuaType type)
    {
        LuaRegistry.Push(state, name);
        if (RawGet(state, -2) == type)
        {
            return true;
        }

        Pop(state, 1);
        return false;
    }

    private void WriteStatus(ReadOnlySpan<byte> text)
    {
        byte[]? copy = null;
        if (text.IndexOfAny((byte)'\r', (byte)'\n') >= 0)
        {
            copy = text.ToArray();
            copy.AsSpan().Replace((byte)'\r', (byte)' ');
            copy.AsSpan().Replace((byte)'\n', (byte)' ');
        }

        reply.SimpleString(copy ?? text);
    }

    private void WriteBigNumber(ReadOnlySpan<byte> digits)
    {
        byte[] copy = digits.ToArray();
        copy.AsSpan().Replace((byte)'\r', (byte)' ');
        copy.AsSpan().Replace((byte)'\n', (byte)' ');
        reply.BigNumber(copy);
    }

    /// <summary>Writes a Lua table as a RESP map or set. It counts the entries first, because the reply's header contains the count.</summary>
    private void WriteEntries(int depth, bool withValues)
    {
        long count = 0;
        PushNil(state);
        while (Next(state, -2) != 0)
        {
            count++;
            Pop(state, 1);
        }

        if (withValues)
        {
            reply.Map(count);
        }
        else
        {
            reply.Set(count);
        }

        PushNil(state);
        while (Next(state, -2) != 0)
        {
            if (!withValues)
            {
                Pop(state, 1);
            }

            // Push a copy of the Lua table key: writing it to the reply pops it from the stack, and the table iteration still needs it.
            PushValue(state, withValues ? -2 : -1);
            Write(depth + 1);
            if (withValues)
            {
                Write(depth + 1);
            }
        }
    }

    private bool TryWriteVerbatim()
    {
        if (!PushField(RegistrySlot.Format, LuaType.String))
        {
            return false;
        }

        PushBytes(state, "string"u8);
        bool isComplete = RawGet(state, -3) == LuaType.String;
        if (isComplete)
        {
            Span<byte> format = [(byte)' ', (byte)' ', (byte)' '];
            ReadOnlySpan<byte> given = ToBytes(state, -2);
            given[..Math.Min(3, given.Length)].CopyTo(format);
            reply.Verbatim(ToBytes(state, -1), format);
        }

        Pop(state, 2);
        return isComplete;
    }

    private void WriteArray(int depth)
    {
        // Count the Lua array's elements first, so that the reply's length header can be written before them.
        long count = 0;
        while (RawGetIndex(state, -1, count + 1) != LuaType.Nil)
        {
            Pop(state, 1);
            count++;
        }

        Pop(state, 1);
        reply.Array(count);
        for (long i = 1; i <= count; i++)
        {
            RawGetIndex(state, -1, i);
            Write(depth + 1);
        }
    }
}
