namespace AkkaKv.Platform;

/// <summary>The metadata of a file.</summary>
/// <param name="Length">Its length in bytes.</param>
/// <param name="LastWriteUtc">When it was last written.</param>
/// <param name="Permissions">Its Unix permissions; null on Windows.</param>
public readonly record struct FileStatus(long Length, DateTime LastWriteUtc, UnixFileMode? Permissions);
