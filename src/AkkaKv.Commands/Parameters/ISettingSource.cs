namespace AkkaKv.Commands.Parameters;

/// <summary>
/// The merged HOCON configuration, as setting types read it. An invalid value is reported, and a placeholder is returned. Limits are inclusive.
/// </summary>
public interface ISettingSource
{
    /// <summary>Reports a problem that the caller has found.</summary>
    void Report(string path, string message);

    /// <summary>Any text.</summary>
    string Text(string path, string? orElse = null);

    /// <summary>A text that may not be empty.</summary>
    string RequiredText(string path, string what);

    /// <summary>A password, or the content of the file named by PATH-file.</summary>
    string Password(string path);

    /// <summary>Addresses to listen on, with one blank between them.</summary>
    string Addresses(string path);

    /// <summary>On or off.</summary>
    bool Switch(string path, string? orElse = null);

    /// <summary>A whole number.</summary>
    int Whole(string path, int min, int max, string? orElse = null);

    /// <summary>A TCP port.</summary>
    int Port(string path, bool allowZero = false, string? orElse = null);

    /// <summary>A duration.</summary>
    TimeSpan Duration(string path, TimeSpan min, TimeSpan max, string? orElse = null);

    /// <summary>A size in bytes.</summary>
    long Bytes(string path, long min, long max, string? orElse = null);

    /// <summary>A size, or a percentage of the container's memory, in bytes.</summary>
    long MemoryLimit(string path);

    /// <summary>A size, or a share of the data's limit.</summary>
    ClientMemoryLimit ClientMemory(string path);

    /// <summary>One of the listed words.</summary>
    T Choice<T>(string path, params (string Word, T Value)[] choices);
}
