namespace AkkaKv.Scripting.Libraries;

/// <summary>An error from a Lua library function that is implemented in C#. It is raised in the script that called the function.</summary>
internal sealed class LuaErrorException(string message) : Exception(message)
{
    /// <summary>Whether the message gets the script's name and line in front.</summary>
    public bool HasPosition { get; init; } = true;

    /// <summary>Creates a bad-argument error, worded as by Lua's luaL_argerror.</summary>
    public static LuaErrorException Argument(int number, string function, string problem) =>
        new($"bad argument #{number} to '{function}' ({problem})");

    /// <summary>Creates the error for a script that exceeds the memory limit. Lua recognizes this text, and treats it like a failed allocation.</summary>
    public static LuaErrorException OutOfMemory() => new("not enough memory") { HasPosition = false };
}
