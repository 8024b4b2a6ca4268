namespace AkkaKv.Platform;

/// <summary>The metadata of a file.</summary>
/// <param name="Length">The file's length in bytes.</param>
/// <param name="LastWriteUtc">When the file was last written.</param>
/// <param name="Permissions">The file's Unix permissions; null on Windows.</param>
public readonly record struct FileStatus(long Length, DateTime LastWriteUtc, UnixFileMode? Permissions);
