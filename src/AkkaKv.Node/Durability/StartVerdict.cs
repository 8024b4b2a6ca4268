namespace AkkaKv.Node.Durability;

/// <summary>What a node loaded at its start. The default value means that it found no files.</summary>
/// <param name="History">The replication id that the files state; null: they state no place.</param>
/// <param name="Offset">The offset that they state.</param>
/// <param name="IsAppendOnly">Whether that place comes from an append-only file, not from an RDB file.</param>
/// <param name="HasKeys">Whether any key was loaded.</param>
/// <param name="Age">How long ago the files were last written.</param>
internal readonly record struct LoadedFiles(string? History, long Offset, bool IsAppendOnly, bool HasKeys, TimeSpan Age = default);

/// <summary>How a node's files compare with its quorum.json.</summary>
internal enum StartKind
{
    /// <summary>It has no data and no record of a quorum.</summary>
    FirstStart,

    /// <summary>It has every write that it confirmed.</summary>
    Whole,

    /// <summary>It has data but no record of a quorum.</summary>
    NoRecord,

    /// <summary>It has a record but no data.</summary>
    NoData,

    /// <summary>Its files are its own, but it did not count when it stopped.</summary>
    NotReadmitted,

    /// <summary>It confirmed writes that only its memory had, and did not stop in order.</summary>
    MemoryLost,

    /// <summary>It confirmed writes before they were fsynced, and the machine has restarted since.</summary>
    MachineRestarted,

    /// <summary>Its files are not known to be the last ones that it wrote.</summary>
    OtherFiles,

    /// <summary>It stopped in order with a complete append-only file, and other data were put in its place.</summary>
    Replaced,
}

/// <summary>Where a starting node stands, decided from its quorum.json and its files. Files always state their own place; quorum.json never lends them one.</summary>
/// <param name="Kind">What was found.</param>
/// <param name="Standing">The recorded standing that holds for the data; null: none does.</param>
internal sealed record StartVerdict(StartKind Kind, MarkedStanding? Standing = null)
{
    /// <summary>Whether the data keep their replication id. Other data begin a new history, so that no partial resynchronisation can join them to different data.</summary>
    public bool KeepsHistory => Standing is not null && Kind is not (StartKind.OtherFiles or StartKind.Replaced);

    /// <summary>Compares the two.</summary>
    /// <param name="memory">The content of quorum.json; null: there is none.</param>
    /// <param name="files">What was loaded.</param>
    /// <param name="boot">The present start of the machine; empty: unknown.</param>
    public static StartVerdict Of(QuorumMemory? memory, LoadedFiles files, string boot)
    {
        if (memory is null or { Epoch: 0, IsWhole: false, Members.Count: 0 })
            return new(files.HasKeys ? StartKind.NoRecord : StartKind.FirstStart);
        if (files is { History: null, HasKeys: false })
            return new(StartKind.NoData);

        var standing = files.History is { } history ? memory.Find(history, files.Offset) : null;
        var kind = standing is null ? StartKind.OtherFiles : Compare(memory, files, boot);
        if (kind == StartKind.OtherFiles && files.HasKeys && memory is { EndedAt: not null, IsWhole: true, KeptBy: not KeptBy.Memory })
            kind = StartKind.Replaced;
        if (kind == StartKind.Whole && !(memory.IsWhole && standing!.IsWhole))
            kind = StartKind.NotReadmitted;
        return new(kind, standing);
    }

    private static StartKind Compare(QuorumMemory memory, LoadedFiles files, string boot)
    {
        if (files.Offset >= memory.EndedAt)
            return StartKind.Whole;
        if (memory.KeptBy == KeptBy.Memory)
            return memory.EndedAt is null ? StartKind.MemoryLost : StartKind.OtherFiles;
        if (!files.IsAppendOnly)
            return StartKind.OtherFiles;

        // After a loss of power the node's own file may be shorter than it was, unless it was fsynced at the stop.
        var hasLostCache = memory.KeptBy == KeptBy.System && (boot.Length == 0 || memory.Boot != boot);
        if (files.Offset < (memory.KeptUntil ?? memory.EndedAt) && !(hasLostCache && memory.EndedAt is null))
            return StartKind.OtherFiles;
        return hasLostCache ? StartKind.MachineRestarted : StartKind.Whole;
    }
}
