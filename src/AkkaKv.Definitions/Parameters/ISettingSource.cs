namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Gives the setting types access to the merged HOCON configuration. When a value is invalid, the read method reports an error and returns a placeholder.
/// Minimum and maximum limits are inclusive.
/// </summary>
public interface ISettingSource
{
    /// <summary>Reports a configuration error that the caller has found at a HOCON path.</summary>
    void Report(string path, string message);

    /// <summary>Reads a text setting, which may be empty.</summary>
    string Text(string path, string? orElse = null);

    /// <summary>Reads a text setting that must not be empty.</summary>
    string RequiredText(string path, string what);

    /// <summary>Reads a password setting, or the content of the file that the setting's <c>-file</c> variant names.</summary>
    string Password(string path);

    /// <summary>Reads the addresses to listen on, and returns them separated by spaces.</summary>
    string Addresses(string path);

    /// <summary>Reads an on/off setting.</summary>
    bool Switch(string path, string? orElse = null);

    /// <summary>Reads an integer setting within the given limits.</summary>
    int Whole(string path, int min, int max, string? orElse = null);

    /// <summary>Reads a TCP port setting.</summary>
    int Port(string path, bool allowZero = false, string? orElse = null);

    /// <summary>Reads a duration setting within the given limits.</summary>
    TimeSpan Duration(string path, TimeSpan min, TimeSpan max, string? orElse = null);

    /// <summary>Reads a size setting within the given limits, in bytes.</summary>
    long Bytes(string path, long min, long max, string? orElse = null);

    /// <summary>Reads a memory limit, given as a size or as a percentage of the container's memory, in bytes.</summary>
    long MemoryLimit(string path);

    /// <summary>Reads the memory limit for clients, given as a size or as a percentage of maxmemory.</summary>
    ClientMemoryLimit ClientMemory(string path);

    /// <summary>Reads a setting that must be one of the listed words, and returns that word's value.</summary>
    T Choice<T>(string path, params (string Word, T Value)[] choices);
}
