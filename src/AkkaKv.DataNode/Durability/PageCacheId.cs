using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>Identifies the page cache that holds a node's unsynced writes. It outlives the process, but neither a reboot nor the volume's mount.</summary>
/// <remarks>A quorum.json of an earlier release names no mount, and is judged by the boot alone at the first start.</remarks>
/// <param name="Boot">The machine's boot id; empty if unknown.</param>
/// <param name="Mount">The mount ids of the node's directories; empty if one is unknown.</param>
internal readonly record struct PageCacheId(string Boot, string Mount)
{
    /// <summary>Reads the id for a node's directory. Its append-only directory may be a volume of its own, or a link to one.</summary>
    public static PageCacheId Read(IDisk disk, string directory, string appendOnlyName)
    {
        string[] directories = [directory, Path.Combine(directory, appendOnlyName)];
        var mounts = directories.Where(disk.DirectoryExists).Select(disk.GetMountId).Distinct().ToList();
        return new(disk.BootId, mounts.Contains("") ? "" : string.Join(' ', mounts));
    }

    /// <summary>Why the writes that were unsynced under a quorum.json may be gone; null if this is provably the cache that held them.</summary>
    /// <remarks>Earlier releases recorded no mount. Their files are judged by the boot id alone, so that an upgrade needs no operator.</remarks>
    public StartupDataCheckResult? FindLoss(QuorumFileContent saved) =>
        Boot.Length == 0 || saved.Boot != Boot ? StartupDataCheckResult.MachineRestarted
        : saved.Mount is not null && (Mount.Length == 0 || saved.Mount != Mount) ? StartupDataCheckResult.VolumeRemounted
        : null;
}
