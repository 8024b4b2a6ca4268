namespace AkkaKv.Simulation.Disks;

/// <summary>A copy of a disk's visible contents at one moment. Hard links become separate files.</summary>
internal sealed record DiskSnapshot(IReadOnlyList<string> Directories, IReadOnlyList<DiskSnapshot.DiskSnapshotFile> Files)
{
    /// <summary>The birth time of each directory, by its path.</summary>
    public IReadOnlyDictionary<string, string> BirthTimes { get; init; } = new Dictionary<string, string>();

    internal sealed record DiskSnapshotFile(string Path, byte[] Bytes, UnixFileMode Permissions, DateTime LastWriteUtc);
}
