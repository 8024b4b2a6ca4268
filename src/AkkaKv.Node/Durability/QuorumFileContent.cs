namespace AkkaKv.Node.Durability;

/// <summary>
/// The content of quorum.json: which history a node's data belong to, and what must be true at its next start for it to have every write that it confirmed.
/// </summary>
/// <remarks>
/// <see cref="Earlier"/> and <see cref="KeptUntil"/> are optional: older releases neither write nor read them, so the format number is the same.
/// </remarks>
/// <param name="Format">The version of the file format.</param>
/// <param name="Epoch">The epoch of the last quorum mark in the replication history.</param>
/// <param name="Members">The members of the quorum.</param>
/// <param name="IsWhole">Whether the node had every write that it had confirmed.</param>
/// <param name="History">The replication id of the node's data.</param>
/// <param name="MarkedAt">The replication offset just after the last quorum mark.</param>
/// <param name="EndedAt">The offset at which the node shut down cleanly; null while it runs and after a crash.</param>
/// <param name="StreamDatabase">The database that the stream had selected at shutdown. Only older releases read it.</param>
/// <param name="KeptBy">The durability level of the writes that the node confirms.</param>
/// <param name="Boot">The machine's boot id when the file was written.</param>
/// <param name="KeptUntil">An offset that the append-only file had reached when quorum.json was written; null if unknown.</param>
/// <param name="Earlier">The previous member states, oldest first. They are kept while the data files may still lack the last mark or replication id.</param>
internal sealed record QuorumFileContent(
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
    IReadOnlyList<MemberStateAtMark>? Earlier = null)
{
    public const int CurrentFormat = 1;

    /// <summary>The newest member state that applies to data with this replication id and offset; null if none does.</summary>
    public MemberStateAtMark? Find(string history, long offset) => (Earlier ?? [])
        .Append(new MemberStateAtMark(Epoch, Members, IsWhole, History, MarkedAt))
        .LastOrDefault(standing => standing is { Members: not null } && standing.History == history && offset >= standing.MarkedAt);
}

/// <summary>A node's quorum member state, valid from one quorum mark on.</summary>
/// <param name="Epoch">The epoch of the quorum mark.</param>
/// <param name="Members">The quorum members that the quorum mark names.</param>
/// <param name="IsWhole">Whether the node had every write that it had confirmed.</param>
/// <param name="History">The replication id of the node's data at the quorum mark.</param>
/// <param name="MarkedAt">The replication offset just after the quorum mark.</param>
internal sealed record MemberStateAtMark(long Epoch, IReadOnlyList<string> Members, bool IsWhole, string History, long MarkedAt);

/// <summary>The durability level of the writes that a node confirms, from the weakest to the strongest.</summary>
internal enum DurabilityLevel
{
    /// <summary>In memory only: the writes are lost when the process is killed.</summary>
    Memory,

    /// <summary>Written to the append-only file but not fsynced: the writes can be lost when the machine stops.</summary>
    System,

    /// <summary>The writes are fsynced to the disk.</summary>
    Disk,
}
