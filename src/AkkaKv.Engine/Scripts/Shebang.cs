using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>The optional first line of a script, which declares its engine and flags: <c>#!lua flags=no-writes,allow-oom</c>.</summary>
/// <param name="Flags">The flags that the script declares; <see cref="ScriptFlags.Compatibility"/> if it has no shebang line.</param>
/// <param name="Length">The shebang line's length in bytes, excluding the line end; 0 if the script has no such line.</param>
/// <param name="Error">The error if the shebang line is invalid; otherwise null.</param>
internal readonly record struct Shebang(ScriptFlags Flags, int Length, string? Error)
{
    /// <summary>Parses the optional shebang line at the start of a script's <paramref name="source"/>.</summary>
    public static Shebang Read(ReadOnlySpan<byte> source)
    {
        if (!source.StartsWith("#!"u8))
        {
            return new Shebang(ScriptFlags.Compatibility, 0, null);
        }

        int length = LengthOf(source);
        if (length < 0)
        {
            return FromError("ERR Invalid script shebang");
        }

        if (InlineArgumentQuoting.Split(source[..length]) is not { } parts)
        {
            return FromError("ERR Invalid engine in script shebang");
        }

        if (parts[0] != "#!lua")
        {
            return FromError($"ERR Unexpected engine in script shebang: {parts[0]}");
        }

        ScriptFlags flags = ScriptFlags.None;
        foreach (string part in parts.AsSpan(1))
        {
            if (!part.StartsWith("flags=", StringComparison.Ordinal))
            {
                return FromError($"ERR Unknown lua shebang option: {part}");
            }

            string names = part["flags=".Length..];
            foreach (string name in names.Length == 0 ? [] : names.Split(','))
            {
                if (!ScriptFlagNames.TryRead(Encoding.Latin1.GetBytes(name), ref flags))
                {
                    return FromError($"ERR Unexpected flag in script shebang: {name}");
                }
            }
        }

        return new Shebang(flags, length, null);
    }

    /// <summary>Returns the length of a script's first line without its line end; -1 if there is no line end. A zero byte ends the script, as in C.</summary>
    public static int LengthOf(ReadOnlySpan<byte> source)
    {
        int end = source.IndexOfAny((byte)'\n', (byte)0);
        return end >= 0 && source[end] == '\n' ? end : -1;
    }

    private static Shebang FromError(string error) => new(ScriptFlags.Compatibility, 0, error);
}
