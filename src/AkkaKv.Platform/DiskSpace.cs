namespace AkkaKv.Platform;

/// <summary>The size of a file system, and how much of it this process may still fill.</summary>
public sealed record DiskSpace(long SizeBytes, long FreeBytes);
