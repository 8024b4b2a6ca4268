using System.Runtime.CompilerServices;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The arguments of a library function, checked as Lua's auxiliary library checks them.</summary>
internal readonly struct LuaFunctionArguments(nint state, string function)
{
    /// <summary>Reads a string argument, which stays valid while it is on the stack. A number is replaced by its text, as in Lua 5.1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> Bytes(int index)
    {
        if (Type(state, index) != LuaType.String)
        {
            ConvertToString(index);
        }

        return BytesOfString(state, index);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double Number(int index) =>
        TryToNumber(state, index, out double value) ? value : LuaBaseLibrary.ParseNonFinite(state, index) ?? throw WrongType(index, "number");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Integer(int index) => LuaToRespConverter.Truncate(Number(index));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Integer(int index, long otherwise) => Type(state, index) is LuaType.None or LuaType.Nil ? otherwise : Integer(index);

    /// <summary>Reads a position in a string, a table or a list of arguments.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Position(int index) => PositionOf(Number(index), index);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Position(int index, long otherwise) => TryToNumber(state, index, out double value) ? PositionOf(value, index)
        : Type(state, index) is LuaType.None or LuaType.Nil ? otherwise
        : throw WrongType(index, "number");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void RequireTable(int index)
    {
        if (Type(state, index) != LuaType.Table)
        {
            throw WrongType(index, "table");
        }
    }

    public LuaErrorException ArgumentError(int index, string problem) => LuaErrorException.Argument(index, function, problem);

    public LuaErrorException WrongType(int index, string expected) => ArgumentError(index, $"{expected} expected, got {LuaTypeNames.Of(state, index)}");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private long PositionOf(double value, int index) => LuaToRespConverter.Truncate(value) is var whole and not long.MinValue ? whole : HugePosition(index);

    /// <summary>A string can spell one of the largest integers, which would be out of range once it is rounded to a double.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private long HugePosition(int index) => ToInteger(state, index) is > 0 and long exact ? exact : long.MinValue;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void ConvertToString(int index)
    {
        if (Type(state, index) != LuaType.Number)
        {
            throw WrongType(index, "string");
        }

        LuaNumberText.Push(state, ToNumber(state, index));
        Copy(state, -1, index);
        Pop(state, 1);
    }
}

/// <summary>The names of Lua types in error messages.</summary>
internal static class LuaTypeNames
{
    public static string Of(nint state, int index) => Type(state, index) switch
    {
        LuaType.None => "no value",
        LuaType.Nil => "nil",
        LuaType.LightUserData or LuaType.UserData => "userdata",
        LuaType type => type.ToString().ToLowerInvariant(),
    };
}
