namespace AkkaKv.Simulation.Disks;

/// <summary>A directory. <see cref="FileTree"/> makes all changes to it.</summary>
internal sealed class DirectoryInode : Inode
{
    /// <summary>The names that processes see.</summary>
    public SortedDictionary<string, Inode> Entries { get; } = new(StringComparer.Ordinal);

    /// <summary>The names that survive a power cut.</summary>
    public SortedDictionary<string, Inode> DurableEntries { get; } = new(StringComparer.Ordinal);
}
