using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>The first line of a Lua function library, such as <c>#!lua name=mylib</c>.</summary>
/// <param name="Name">The library's name.</param>
/// <param name="Length">The line's length in bytes, excluding the line end.</param>
public readonly record struct FunctionLibraryHeader(string Name, int Length)
{
    /// <summary>Parses the first line of a function library, such as <c>#!lua name=mylib</c>. Returns an error text, or null on success.</summary>
    public static string? Read(ReadOnlySpan<byte> code, out FunctionLibraryHeader header)
    {
        header = new FunctionLibraryHeader("", 0);
        if (!code.StartsWith("#!"u8))
        {
            return "ERR Missing library metadata";
        }

        int length = Shebang.LengthOf(code);
        if (length < 0 || InlineArgumentQuoting.Split(code[..length]) is not { } parts)
        {
            return "ERR Invalid library metadata";
        }

        string? name = null;
        foreach (string part in parts.AsSpan(1))
        {
            if (!part.StartsWith("name=", StringComparison.OrdinalIgnoreCase))
            {
                return $"ERR Invalid metadata value given: {part}";
            }

            if (name is not null)
            {
                return "ERR Invalid metadata value, name argument was given multiple times";
            }

            name = part["name=".Length..];
        }

        if (name is null)
        {
            return "ERR Library name was not given";
        }

        if (!ScriptFlagNames.IsName(name))
        {
            return "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";
        }

        string engine = parts[0]["#!".Length..];
        if (!engine.Equals("lua", StringComparison.OrdinalIgnoreCase))
        {
            return $"ERR Engine '{engine}' not found";
        }

        header = new FunctionLibraryHeader(name, length);
        return null;
    }
}
