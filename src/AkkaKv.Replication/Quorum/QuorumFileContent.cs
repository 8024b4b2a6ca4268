namespace AkkaKv.Replication;

/// <summary>
/// The content of quorum.json. It records the replication history of the node's data, and the conditions under which the restarted node can be sure that it
/// still has every write it acknowledged.
/// </summary>
/// <remarks>
/// The fields from <see cref="KeptUntil"/> on are optional. Older releases neither write nor read them, so they need no new format version.
/// </remarks>
/// <param name="Format">The version of the file format.</param>
/// <param name="Epoch">The last epoch that a master announced in the replication stream.</param>
/// <param name="Members">The members of the quorum.</param>
/// <param name="IsWhole">Whether the node had every write that it had confirmed.</param>
/// <param name="History">The replication id of the node's data.</param>
/// <param name="MarkedAt">The replication offset just after the master's last epoch announcement.</param>
/// <param name="EndedAt">The offset at which the node shut down cleanly; null while it runs and after a crash.</param>
/// <param name="StreamDatabase">The database that was selected in the replication stream at shutdown. Only older releases read this field.</param>
/// <param name="KeptBy">The durability level of the writes that the node confirms.</param>
/// <param name="Boot">The machine's boot id when the file was written.</param>
/// <param name="KeptUntil">An offset that the append-only file had reached when quorum.json was written; null if unknown.</param>
/// <param name="Earlier">
/// The node's previous states as a quorum member, oldest first. They are kept as long as the data files may not yet contain the master's latest epoch
/// announcement or replication id.
/// </param>
/// <param name="Mount">The mount id of the node's volume when the file was written; empty if unknown.</param>
/// <param name="AofBirthTime">The birth time of the directory in which the node appends; null if unknown, or if it has no append-only file.</param>
/// <param name="CompleteUntil">See <see cref="QuorumMemberState.CompleteUntil"/>.</param>
/// <param name="LastPowerLoss">See <see cref="QuorumMemberState.LastPowerLoss"/>.</param>
public sealed record QuorumFileContent(
    int Format,
    long Epoch,
    IReadOnlyList<string> Members,
    bool IsWhole,
    string History,
    long MarkedAt,
    long? EndedAt,
    int StreamDatabase,
    DurabilityLevel KeptBy,
    string Boot,
    long? KeptUntil = null,
    IReadOnlyList<QuorumMemberStateAtEpoch>? Earlier = null,
    string? Mount = null,
    string? AofBirthTime = null,
    long? CompleteUntil = null,
    PowerLoss? LastPowerLoss = null)
{
    /// <summary>The version that this program writes and reads.</summary>
    public const int CurrentFormat = 1;

    /// <summary>
    /// Finds the node's newest saved quorum member state that applies to data with the given replication id and offset; null if none applies.
    /// </summary>
    public QuorumMemberStateAtEpoch? Find(string history, long offset) => (Earlier ?? [])
        .Append(new QuorumMemberStateAtEpoch(Epoch, Members, IsWhole, History, MarkedAt, CompleteUntil))
        .LastOrDefault(standing => standing is { Members: not null } && standing.History == history && offset >= standing.MarkedAt);
}

/// <summary>A node's state as a quorum member. It applies from the replication offset at which a master announced its epoch and the quorum's members.</summary>
/// <param name="Epoch">The epoch that the master announced in the replication stream.</param>
/// <param name="Members">The quorum members that the master announced in the replication stream.</param>
/// <param name="IsWhole">Whether the node still had every write that it had confirmed to a master.</param>
/// <param name="History">The replication id of the node's data when the master announced its epoch.</param>
/// <param name="MarkedAt">The replication offset just after the master's epoch announcement.</param>
/// <param name="CompleteUntil">See <see cref="QuorumMemberState.CompleteUntil"/>. The end of the log counts instead if it is earlier.</param>
public sealed record QuorumMemberStateAtEpoch(
    long Epoch, IReadOnlyList<string> Members, bool IsWhole, string History, long MarkedAt, long? CompleteUntil = null);

/// <summary>The durability level of the writes that a node confirms, from the weakest to the strongest.</summary>
public enum DurabilityLevel
{
    /// <summary>The writes are only in memory, and are lost when the process is killed.</summary>
    Memory,

    /// <summary>Written to the append-only file but not fsynced: the writes can be lost when the machine stops.</summary>
    System,

    /// <summary>The writes are fsynced to the disk.</summary>
    Disk,
}
