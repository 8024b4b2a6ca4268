using AkkaKv.Replication;

namespace AkkaKv.DataNode.Durability;

/// <summary>Describes the files that a node loaded at its start. The default value means that it found none.</summary>
/// <param name="History">The replication id in the loaded files; null if they record no replication position.</param>
/// <param name="Offset">The replication offset in the loaded files.</param>
/// <param name="IsAppendOnly">Whether the replication position comes from an append-only file, not from an RDB file.</param>
/// <param name="HasKeys">Whether any key was loaded.</param>
/// <param name="Age">How long ago the loaded files were last written.</param>
/// <param name="EndTime">A Unix time in seconds. Any write that the files lack came later.</param>
internal readonly record struct LoadedDataSummary(string? History, long Offset, bool IsAppendOnly, bool HasKeys, TimeSpan Age = default, long EndTime = 0);

/// <summary>The result of checking a starting node's data files against its quorum state file, quorum.json.</summary>
internal enum StartupDataCheckResult
{
    /// <summary>The node has neither data nor a quorum.json.</summary>
    FirstStart,

    /// <summary>The node has every write that it confirmed.</summary>
    Whole,

    /// <summary>The node has data but no usable quorum.json.</summary>
    NoRecord,

    /// <summary>The node has its quorum state file (quorum.json) but no data.</summary>
    NoData,

    /// <summary>
    /// The data files are the ones that the node last wrote, but when it stopped, its confirmations did not count towards the quorum's majority.
    /// </summary>
    NotReadmitted,

    /// <summary>The node confirmed writes that were only in memory, and did not shut down cleanly.</summary>
    MemoryLost,

    /// <summary>The node confirmed writes before they were fsynced, and the machine has restarted since.</summary>
    MachineRestarted,

    /// <summary>The node confirmed writes before they were fsynced, and cannot prove that its volume has stayed mounted since.</summary>
    VolumeRemounted,

    /// <summary>The node did not shut down cleanly, and its files are a copy, which may have been made while it still appended to the originals.</summary>
    Copied,

    /// <summary>The node cannot verify that its data files are the ones that it last wrote; they may be an older copy.</summary>
    OtherFiles,

    /// <summary>The node shut down cleanly with a complete append-only file, but its data files have been replaced since.</summary>
    Replaced,
}

/// <summary>
/// A starting node's state as a quorum member, decided from its quorum.json and its data files. The replication position always comes from the data files,
/// never from quorum.json.
/// </summary>
/// <remarks>
/// A copy of a running or killed node's append-only directory is recognised by the directory's birth time, which Linux reports for ext4, XFS and Btrfs.
/// A snapshot of the volume, single files that were put back, and an old copy of a stopped node cannot be recognised.
/// </remarks>
/// <param name="Kind">The result of comparing quorum.json with the data files.</param>
/// <param name="MemberState">
/// The node's quorum membership state as of the loaded data's replication id and offset, according to quorum.json; null if that file has no record for this
/// position.
/// </param>
internal sealed record StartupQuorumStateDecision(StartupDataCheckResult Kind, QuorumMemberStateAtEpoch? MemberState = null)
{
    /// <summary>
    /// Whether the loaded data keep their replication id. If not, the node takes a new id, so that a partial resynchronisation cannot combine its data with
    /// different data.
    /// </summary>
    public bool KeepsHistory => MemberState is not null && Kind is not (StartupDataCheckResult.OtherFiles or StartupDataCheckResult.Replaced);

    /// <inheritdoc cref="Replication.QuorumMemberState.CompleteUntil"/>
    public long? CompleteUntil { get; private init; }

    /// <summary>Compares quorum.json with the loaded files.</summary>
    /// <param name="memory">The content of quorum.json; null if the file is missing.</param>
    /// <param name="files">Describes the data files loaded at startup.</param>
    /// <param name="cache">The page cache that the node uses now.</param>
    /// <param name="aofBirthTime">The birth time of the append-only directory that the node has found.</param>
    public static StartupQuorumStateDecision Of(QuorumFileContent? memory, LoadedDataSummary files, PageCacheId cache, string? aofBirthTime)
    {
        if (memory is null or { Epoch: 0, IsWhole: false, Members.Count: 0 })
        {
            return new(files.HasKeys ? StartupDataCheckResult.NoRecord : StartupDataCheckResult.FirstStart);
        }

        if (files is { History: null, HasKeys: false })
        {
            return new(StartupDataCheckResult.NoData);
        }

        var standing = files.History is { } history ? memory.Find(history, files.Offset) : null;
        var kind = standing is null ? StartupDataCheckResult.OtherFiles : Compare(memory, files, cache);
        if (kind == StartupDataCheckResult.Whole && memory is { EndedAt: null, AofBirthTime: { } recorded } && recorded != aofBirthTime)
        {
            kind = StartupDataCheckResult.Copied;
        }

        if (kind == StartupDataCheckResult.OtherFiles && files.HasKeys && memory is { EndedAt: not null, IsWhole: true, KeptBy: not DurabilityLevel.Memory })
        {
            kind = StartupDataCheckResult.Replaced;
        }

        if (kind == StartupDataCheckResult.Whole && !(memory.IsWhole && standing!.IsWhole))
        {
            kind = StartupDataCheckResult.NotReadmitted;
        }

        // A loss of power has kept the node from replacing its files after a full resynchronisation.
        var isFormerLog = kind == StartupDataCheckResult.MemoryLost && standing!.CompleteUntil is not null;
        kind = isFormerLog ? cache.FindLoss(memory) ?? kind : kind;

        var hasOwnLog = files.IsAppendOnly && (isFormerLog || memory.AofBirthTime == aofBirthTime);
        return new(kind, standing) { CompleteUntil = hasOwnLog && standing is not null ? FindCompleteUntil(kind, memory, standing, files.EndTime) : null };
    }

    private static long? FindCompleteUntil(StartupDataCheckResult kind, QuorumFileContent memory, QuorumMemberStateAtEpoch standing, long endTime)
    {
        if (kind is not (StartupDataCheckResult.MachineRestarted or StartupDataCheckResult.VolumeRemounted or StartupDataCheckResult.NotReadmitted))
        {
            return null;
        }

        if (memory is { IsWhole: false, CompleteUntil: null } || standing is { IsWhole: false, CompleteUntil: null })
        {
            return null;
        }

        // A log that has lost a change of the members does not tell which nodes the shard must wait for.
        if (!standing.Members.SequenceEqual(memory.Members))
        {
            return null;
        }

        // The node may have restarted again since it lost power. Its log then has later times, which say nothing about the lost writes.
        return Math.Min(standing.CompleteUntil ?? endTime, endTime);
    }

    private static StartupDataCheckResult Compare(QuorumFileContent memory, LoadedDataSummary files, PageCacheId cache)
    {
        if (files.Offset >= memory.EndedAt)
        {
            return StartupDataCheckResult.Whole;
        }

        if (memory.KeptBy == DurabilityLevel.Memory)
        {
            return memory.EndedAt is null ? StartupDataCheckResult.MemoryLost : StartupDataCheckResult.OtherFiles;
        }

        if (!files.IsAppendOnly)
        {
            return StartupDataCheckResult.OtherFiles;
        }

        // A power loss may cut off the end of the append-only file, unless it was fsynced at shutdown. In that case, a file that is shorter than expected is no
        // sign that someone replaced it.
        var cacheLoss = memory.KeptBy == DurabilityLevel.System ? cache.FindLoss(memory) : null;
        if (files.Offset < (memory.KeptUntil ?? memory.EndedAt) && !(cacheLoss is not null && memory.EndedAt is null))
        {
            return StartupDataCheckResult.OtherFiles;
        }

        return cacheLoss ?? StartupDataCheckResult.Whole;
    }
}
