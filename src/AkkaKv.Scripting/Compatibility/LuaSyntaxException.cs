namespace AkkaKv.Scripting.Compatibility;

/// <summary>A script is not valid Lua 5.1. The message is Lua 5.1's, without the position.</summary>
internal sealed class LuaSyntaxException(string message, int line) : Exception(message)
{
    public int Line { get; } = line;
}
