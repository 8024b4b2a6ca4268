namespace AkkaKv.Platform;

/// <summary>Windows's rules for the names of files. They can be asked on any system, and callers apply them only on Windows.</summary>
public static class WindowsNames
{
    /// <summary>What to tell a user whose backslashes were read as escapes.</summary>
    public const string BackslashAdvice = @"in a path, write / or \\ for each backslash";

    /// <summary>
    /// Whether a file can have this name. Windows takes a colon for a drive or a stream, drops a final dot or blank, and opens a device for a name such as
    /// <c>nul.rdb</c>, which would swallow the data.
    /// </summary>
    public static bool IsAllowed(string name) =>
        name is [.., not ('.' or ' ')] && !HasControlCharacter(name) && name.AsSpan().IndexOfAny(@"<>:""/\|?*") < 0
        && name.Split('.')[0].TrimEnd(' ').ToUpperInvariant() is not ("CON" or "PRN" or "AUX" or "NUL" or "CONIN$" or "CONOUT$"
            or ['C', 'O', 'M', >= '1' and <= '9'] or ['L', 'P', 'T', >= '1' and <= '9']);

    /// <summary>No path on Windows has such a character. It comes from a backslash in double quotes, as in <c>"C:\temp"</c>.</summary>
    public static bool HasControlCharacter(string path) => path.AsSpan().ContainsAnyInRange('\0', '\x1f');
}
