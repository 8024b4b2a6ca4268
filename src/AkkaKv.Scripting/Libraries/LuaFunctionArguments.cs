using System.Text;
using AkkaKv.Scripting.Native;
using AkkaKv.Scripting.Runtime;
using static AkkaKv.Scripting.Native.LuaNative;

namespace AkkaKv.Scripting.Libraries;

/// <summary>The arguments of a library function, checked as Lua's auxiliary library checks them.</summary>
internal readonly struct LuaFunctionArguments(nint state, string function)
{
    /// <summary>Reads a string argument; a number is converted to a string as in Lua 5.1.</summary>
    public byte[] Bytes(int index) => Type(state, index) switch
    {
        LuaType.String => ToBytes(state, index).ToArray(),
        LuaType.Number => Encoding.Latin1.GetBytes(LuaHostCallbacks.TextOf(state, index)),
        _ => throw WrongType(index, "string"),
    };

    public double Number(int index) => TryToNumber(state, index, out double value) ? value : throw WrongType(index, "number");

    public long Integer(int index) => LuaToRespConverter.Truncate(Number(index));

    public long Integer(int index, long otherwise) => Type(state, index) is LuaType.None or LuaType.Nil ? otherwise : Integer(index);

    public LuaErrorException ArgumentError(int index, string problem) => LuaErrorException.Argument(index, function, problem);

    private LuaErrorException WrongType(int index, string expected) => ArgumentError(index, $"{expected} expected, got {LuaTypeNames.Of(state, index)}");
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
