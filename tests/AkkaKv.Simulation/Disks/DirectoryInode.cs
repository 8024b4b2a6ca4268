namespace AkkaKv.Simulation.Disks;

/// <summary>A directory on the simulated disk. <see cref="FileTree"/> makes all changes to it.</summary>
internal sealed class DirectoryInode(int number) : Inode
{
    /// <summary>Differs for each directory that was ever created in one tree.</summary>
    public string BirthTime { get; set; } = $"birth-{number}";

    /// <summary>The directory entries that running processes see.</summary>
    public SortedDictionary<string, Inode> Entries { get; } = new(StringComparer.Ordinal);

    /// <summary>The directory entries that survive a power cut.</summary>
    public SortedDictionary<string, Inode> DurableEntries { get; } = new(StringComparer.Ordinal);
}
