using AkkaKv.Slots;

namespace AkkaKv.Node.LifeCycle;

/// <summary>Asks the keyspace actor to answer <c>Done</c> when its data are loaded, or why they cannot be.</summary>
internal sealed class AwaitDataLoaded
{
    public static readonly AwaitDataLoaded Instance = new();
}

/// <summary>Asks the keyspace actor whether it is a master that could hand over its role to a replica; answered with true or false.</summary>
internal sealed class CanHandOverQuery
{
    public static readonly CanHandOverQuery Instance = new();
}

/// <summary>
/// Asks the keyspace to prepare for shutdown: it saves its data if so configured, stops executing client requests, and answers <see cref="PrepareStopResult"/>.
/// </summary>
/// <param name="IsForced">Whether to stop even if the data cannot be saved. If false, the keyspace keeps serving in that case.</param>
/// <param name="IsInterrupt">Whether the signal was SIGINT rather than SIGTERM. Ignored for a forced stop.</param>
internal sealed record PrepareStop(bool IsForced, bool IsInterrupt = false)
{
    public static readonly PrepareStop Forced = new(IsForced: true);
}

/// <summary>Answers <see cref="PrepareStop"/>.</summary>
/// <param name="Unsaved">Why data would be lost if the process ended now; null if none would.</param>
internal sealed record PrepareStopResult(string? Unsaved);

/// <summary>Asks the node to give up its shard assignment. Answered with a <see cref="ReleaseAssignmentResult"/>.</summary>
/// <param name="IsByOperator">
/// True if an operator asked the node to give up its shard assignment. False if a sentinel asked, which may not know yet that the shard has received slots.
/// </param>
/// <param name="Master">The master that no longer needs this replica. It counts only in a shard without a write quorum.</param>
internal sealed record ReleaseShardAssignment(bool IsByOperator, ShardNode? Master = null)
{
    /// <summary>The shard's members, the master first, if a sentinel has seen that each has all data.</summary>
    public IReadOnlyList<ShardNode> Holders { get; init; } = [];
}

/// <summary>The answer to <see cref="ReleaseShardAssignment"/>.</summary>
/// <param name="IsDone">Whether the node has given up its shard assignment. If so, it holds no data that other nodes need, and accepts no new data.</param>
/// <param name="HasRedundantFiles">Whether a complete quorum has all that the node's files hold.</param>
internal sealed record ReleaseAssignmentResult(bool IsDone, bool HasRedundantFiles);

/// <summary>Triggers the keyspace's periodic work, <c>hz</c> times a second.</summary>
internal sealed class KeyspaceCron
{
    public static readonly KeyspaceCron Instance = new();
}

/// <summary>Resumes the engine's unfinished background work, after the messages already in the mailbox.</summary>
internal sealed class ContinueBackgroundWork
{
    public static readonly ContinueBackgroundWork Instance = new();
}
