namespace AkkaKv.Simulation.Disks;

/// <summary>The exceptions that .NET throws on Linux. The product reads errno from their <see cref="Exception.HResult"/>.</summary>
internal static class DiskErrors
{
    public const int InputOutput = 5;
    public const int WouldBlock = 11;
    public const int AlreadyExists = 17;
    public const int NoSpaceLeft = 28;
    public const int DirectoryNotEmpty = 39;

    public static IOException Broken(string path) => new($"Input/output error : '{path}'", InputOutput);

    public static IOException SyncFailed() => new("fsync failed: Input/output error", InputOutput);

    public static IOException Full(string path) => new($"No space left on device : '{path}'", NoSpaceLeft);

    public static IOException Locked(string path) =>
        new($"The process cannot access the file '{path}' because it is being used by another process.", WouldBlock);

    public static IOException Exists(string path) => new($"The file '{path}' already exists.", AlreadyExists);

    public static IOException NotEmpty(string path) => new($"Directory not empty : '{path}'", DirectoryNotEmpty);

    public static IOException Unmounted() => new("The process has ended.", InputOutput);

    public static FileNotFoundException NoFile(string path) => new($"Could not find file '{path}'.", path);

    public static DirectoryNotFoundException NoDirectory(string path) => new($"Could not find a part of the path '{path}'.");

    public static UnauthorizedAccessException Denied(string path) => new($"Access to the path '{path}' is denied.");
}
