namespace AkkaKv.Settings;

/// <summary>The Unix socket of a data node: <c>akkakv.gateway.unix-socket</c>, <c>unix-socket-permissions</c> and <c>unix-socket-group</c>.</summary>
/// <param name="Path">The path of the Unix socket's file, as written in the settings.</param>
/// <param name="Permissions">The file's permissions; none: the default from the umask.</param>
public sealed record UnixSocketSettings(string Path, UnixFileMode Permissions)
{
    /// <summary>The socket file's group, by name or number; empty: the default for a new file.</summary>
    public string Group { get; init; } = "";
}
