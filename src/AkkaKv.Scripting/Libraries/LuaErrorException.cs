namespace AkkaKv.Scripting.Libraries;

/// <summary>
/// An error from a Lua library function that is implemented in C#. The sandbox's Lua wrapper raises it in the script, with the script's position.
/// </summary>
internal sealed class LuaErrorException(string message) : Exception(message)
{
    /// <summary>Creates a bad-argument error, worded as by Lua's luaL_argerror.</summary>
    public static LuaErrorException Argument(int number, string function, string problem) =>
        new($"bad argument #{number} to '{function}' ({problem})");
}
