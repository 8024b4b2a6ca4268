using System.Text;

namespace AkkaKv.Scripting.Runtime;

/// <summary>The flags that a script or function declares.</summary>
[Flags]
public enum ScriptFlags
{
    /// <summary>The script declares no flags.</summary>
    None = 0,

    /// <summary>The script does not write.</summary>
    NoWrites = 1,

    /// <summary>The script may run when the server is out of memory.</summary>
    AllowOutOfMemory = 2,

    /// <summary>The script may run on a replica that has lost its master.</summary>
    AllowStale = 4,

    /// <summary>The script must not run in a cluster.</summary>
    NoCluster = 8,

    /// <summary>The script may use keys of several slots.</summary>
    AllowCrossSlotKeys = 16,

    /// <summary>The script has no shebang, so the rules from before Redis 7 apply.</summary>
    Compatibility = 32,
}

/// <summary>Parses flag names, and validates the names of libraries and functions.</summary>
public static class ScriptFlagNames
{
    /// <summary>Flags and names in the order in which FUNCTION LIST shows them.</summary>
    public static readonly IReadOnlyList<(ScriptFlags Flag, string Name)> All =
    [
        (ScriptFlags.NoWrites, "no-writes"),
        (ScriptFlags.AllowOutOfMemory, "allow-oom"),
        (ScriptFlags.AllowStale, "allow-stale"),
        (ScriptFlags.NoCluster, "no-cluster"),
        (ScriptFlags.AllowCrossSlotKeys, "allow-cross-slot-keys"),
    ];

    /// <summary>Adds the script flag named <paramref name="name"/> to a set of flags. Returns false if no flag has that name.</summary>
    public static bool TryRead(ReadOnlySpan<byte> name, ref ScriptFlags flags)
    {
        string text = Encoding.Latin1.GetString(name);
        foreach ((ScriptFlags flag, string known) in All)
        {
            if (known == text)
            {
                flags |= flag;
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether <paramref name="name"/> may be the name of a library or function.</summary>
    public static bool IsName(string name) => name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
}
