namespace AkkaKv.Node.Durability;

/// <summary>The content of quorum.json: which history a node's data belong to, and what must be true at its next start for it to have every write that it confirmed.</summary>
/// <remarks><see cref="Earlier"/> and <see cref="KeptUntil"/> are optional: older releases neither write nor read them, so the format number is the same.</remarks>
/// <param name="Format">How it is to be read.</param>
/// <param name="Epoch">The epoch of the last mark in the history.</param>
/// <param name="Members">Who counts.</param>
/// <param name="IsWhole">Whether the node had everything that it had confirmed.</param>
/// <param name="History">The replication id.</param>
/// <param name="MarkedAt">The offset behind the mark.</param>
/// <param name="EndedAt">The offset at which the node stopped in order; null while it runs, and after any other end.</param>
/// <param name="StreamDatabase">The database that the stream had selected there. Only older releases read it.</param>
/// <param name="KeptBy">What has everything that the node confirms.</param>
/// <param name="Boot">Which start of the machine it was.</param>
/// <param name="KeptUntil">The append-only file reached at least this offset when this was written; null: unknown.</param>
/// <param name="Earlier">The standings before this one, oldest first, as long as the data files may not have the last mark or replication id yet.</param>
internal sealed record QuorumMemory(
    int Format,
    long Epoch,
    IReadOnlyList<string> Members,
    bool IsWhole,
    string History,
    long MarkedAt,
    long? EndedAt,
    int StreamDatabase,
    KeptBy KeptBy,
    string Boot,
    long? KeptUntil = null,
    IReadOnlyList<MarkedStanding>? Earlier = null)
{
    public const int CurrentFormat = 1;

    /// <summary>The newest standing that holds for data at this place; null: they belong to none.</summary>
    public MarkedStanding? Find(string history, long offset) => (Earlier ?? [])
        .Append(new MarkedStanding(Epoch, Members, IsWhole, History, MarkedAt))
        .LastOrDefault(standing => standing is { Members: not null } && standing.History == history && offset >= standing.MarkedAt);
}

/// <summary>A node's standing from one mark on.</summary>
/// <param name="Epoch">The epoch of the mark.</param>
/// <param name="Members">The members that it names.</param>
/// <param name="IsWhole">Whether the node had everything that it had confirmed.</param>
/// <param name="History">The replication id.</param>
/// <param name="MarkedAt">The offset behind the mark.</param>
internal sealed record MarkedStanding(long Epoch, IReadOnlyList<string> Members, bool IsWhole, string History, long MarkedAt);

/// <summary>What has everything that a node confirms, from the weakest to the strongest.</summary>
internal enum KeptBy
{
    /// <summary>Its memory: what it had is gone when its process is killed.</summary>
    Memory,

    /// <summary>The operating system, by an append-only file: that is gone when the machine stops.</summary>
    System,

    /// <summary>The disk.</summary>
    Disk,
}
