namespace AkkaKv.Platform;

/// <summary>What the file system knows about a file.</summary>
/// <param name="Length">Its length in bytes.</param>
/// <param name="LastWriteUtc">When it was last written.</param>
/// <param name="Permissions">Who may use it; null on Windows.</param>
public readonly record struct FileStatus(long Length, DateTime LastWriteUtc, UnixFileMode? Permissions);
