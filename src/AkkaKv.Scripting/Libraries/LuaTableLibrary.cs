using System.Runtime.CompilerServices;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The table functions of Lua 5.1 that take no function. They use raw access, where those of 5.4 would call metamethods.</summary>
internal static unsafe class LuaTableLibrary
{
    /// <summary>A script can name any position and build a table with a huge length, so the functions that move elements must be interruptible.</summary>
    private const int MovesPerTick = 1 << 16;

    /// <summary>Pushes the table of the functions.</summary>
    public static void Push(nint state)
    {
        CreateTable(state, 0, 16);
        HostFunction.Add(state, "concat", &Concatenate);
        HostFunction.Add(state, "getn", &Length);
        HostFunction.Add(state, "insert", &Insert);
        HostFunction.Add(state, "remove", &Remove);
    }

    /// <summary>The global function <c>unpack</c>.</summary>
    public static int Unpack(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "unpack");
        long first = OptionalPosition(arguments, state, 2, 1);
        long last = OptionalPosition(arguments, state, 3, (long)RawLength(state, 1));
        LuaType type = Type(state, 1);
        if (type is not (LuaType.Table or LuaType.String) && (first <= last || ToBoolean(state, 3) == 0))
        {
            throw arguments.WrongType(1, "table");
        }

        if (first > last)
        {
            return 0;
        }

        if ((ulong)(last - first) >= int.MaxValue || !HasRoomFor(state, (int)(last - first) + 1))
        {
            throw new LuaErrorException("too many results to unpack");
        }

        int count = (int)(last - first) + 1;
        if (type == LuaType.String)
        {
            // A string has a length but no elements.
            SetTop(state, GetTop(state) + count);
            return count;
        }

        for (int i = 0; i < count; i++)
        {
            RawGetIndex(state, 1, first + i);
        }

        return count;
    }

    /// <summary>Reads a position, for which false counts as missing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long OptionalPosition(LuaFunctionArguments arguments, nint state, int index, long otherwise) =>
        ToBoolean(state, index) == 0 ? otherwise : arguments.Position(index);

    private static int Length(LuaRuntime runtime, nint state)
    {
        new LuaFunctionArguments(state, "getn").RequireTable(1);
        PushInteger(state, (long)RawLength(state, 1));
        return 1;
    }

    private static int Concatenate(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "concat");
        arguments.RequireTable(1);
        ReadOnlySpan<byte> separator = ToBoolean(state, 2) == 0 ? default : arguments.Bytes(2);
        long first = OptionalPosition(arguments, state, 3, 1);
        long last = OptionalPosition(arguments, state, 4, (long)RawLength(state, 1));
        LuaStringBuilder result = runtime.Text.Begin(state);
        for (long i = first; i <= last; i++)
        {
            RawGetIndex(state, 1, i);
            if (!result.TryAddValue(-1))
            {
                LuaErrorException error = InvalidElement(state, i);
                Pop(state, 1);
                return TryConcatenateThroughIndex(runtime, state, separator, first, last) ? 1 : throw error;
            }

            Pop(state, 1);
            if (i < last)
            {
                result.Add(separator);
            }
        }

        return result.Push();
    }

    /// <summary>Lua 5.1 never calls <c>__index</c> here. Earlier releases did if a position was a string, and scripts may rely on that.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool TryConcatenateThroughIndex(LuaRuntime runtime, nint state, ReadOnlySpan<byte> separator, long first, long last)
    {
        if (Type(state, 3) != LuaType.String && Type(state, 4) != LuaType.String)
        {
            return false;
        }

        PushValue(state, 1);
        PushBytes(state, separator);
        PushInteger(state, first);
        PushInteger(state, last);
        return NativeStringFunction.Run(state, runtime.Allocator, RegistrySlot.ConcatThroughIndex, 4) == 0;
    }

    private static LuaErrorException InvalidElement(nint state, long index) =>
        new($"invalid value ({LuaTypeNames.Of(state, -1)}) at index {index} in table for 'concat'");

    private static int Insert(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "insert");
        arguments.RequireTable(1);
        int count = GetTop(state);
        if (count is not (2 or 3))
        {
            throw new LuaErrorException("wrong number of arguments to 'insert'");
        }

        long end = (long)RawLength(state, 1) + 1;
        long position = count == 2 ? end : arguments.Integer(2);
        if (GetMetatable(state, 1) != 0)
        {
            RefuseReadOnly(state);
        }

        // The table may grow, which is known only afterwards. Checking before as well keeps a script that catches the error from growing it further.
        runtime.Allocator.Require(state, 0);
        for (long i = end; i > position; i--)
        {
            if (!TryMove(runtime, state, i - 1, i))
            {
                return 0;
            }
        }

        RawSetIndex(state, 1, position);
        runtime.Allocator.Require(state, 0);
        return 0;
    }

    /// <summary>Pops the metatable of the first argument, and fails if that argument is one of the sandbox's tables.</summary>
    private static void RefuseReadOnly(nint state)
    {
        LuaRegistry.Push(state, RegistrySlot.ReadOnlyTables);
        PushValue(state, 1);
        if (RawGet(state, -2) != LuaType.Nil)
        {
            throw new LuaErrorException("Attempt to modify a readonly table") { HasPosition = false };
        }

        Pop(state, 3);
    }

    private static int Remove(LuaRuntime runtime, nint state)
    {
        var arguments = new LuaFunctionArguments(state, "remove");
        arguments.RequireTable(1);
        long last = (long)RawLength(state, 1);
        long position = OptionalPosition(arguments, state, 2, last);
        if (position < 1 || position > last)
        {
            return 0;
        }

        RawGetIndex(state, 1, position);
        for (long i = position; i < last; i++)
        {
            if (!TryMove(runtime, state, i + 1, i))
            {
                return 0;
            }
        }

        PushNil(state);
        SetReservedIndex(state, 1, last);
        return 1;
    }

    /// <summary>Copies an element of the first argument. Returns false if the script has been killed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryMove(LuaRuntime runtime, nint state, long from, long to)
    {
        RawGetIndex(state, 1, from);
        RawSetIndex(state, 1, to);
        return to % MovesPerTick != 0 || runtime.Tick(state);
    }
}
