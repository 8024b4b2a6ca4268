namespace AkkaKv.Simulation.Disks;

/// <summary>A file or directory on the simulated disk, independent of the names that link to it.</summary>
internal abstract class Inode;
