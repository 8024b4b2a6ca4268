namespace AkkaKv.Simulation.Disks;

/// <summary>A backup of what processes saw on a disk at one moment. Hard links have become separate files.</summary>
internal sealed record DiskSnapshot(IReadOnlyList<string> Directories, IReadOnlyList<DiskSnapshot.SavedFile> Files)
{
    internal sealed record SavedFile(string Path, byte[] Bytes, UnixFileMode Permissions, DateTime LastWriteUtc);
}
