using AkkaKv.Slots;

namespace AkkaKv.Node.DataNode;

/// <summary>Asks the keyspace actor to answer <c>Done</c> when its data are loaded, or why they cannot be.</summary>
internal sealed class AwaitData
{
    public static readonly AwaitData Instance = new();
}

/// <summary>Asks the keyspace actor whether it is a master that could give its role to a replica; answered with true or false.</summary>
internal sealed class HasSuccessor
{
    public static readonly HasSuccessor Instance = new();
}

/// <summary>The node stops: the keyspace saves its data if it is to, executes no more requests of clients, and answers <see cref="StopAnswer"/>.</summary>
/// <param name="IsForGood">Also if the data cannot be saved; else the keyspace goes on serving then.</param>
/// <param name="IsInterrupt">For the signal that asks for it, unless it is for good: SIGINT, and not SIGTERM.</param>
internal sealed record PrepareStop(bool IsForGood, bool IsInterrupt = false)
{
    public static readonly PrepareStop ForGood = new(IsForGood: true);
}

/// <summary>Answers <see cref="PrepareStop"/>.</summary>
/// <param name="Unsaved">Why data are lost if the process ends now; null: none are.</param>
internal sealed record StopAnswer(string? Unsaved);

/// <summary>The node is to belong to no shard any more. Answered with a <see cref="PlaceGivenUp"/>.</summary>
/// <param name="IsWanted">A user wants it so; else a sentinel does, which may not have heard yet that slots have come.</param>
/// <param name="Master">In a shard without a quorum: the master that can do without this replica.</param>
internal sealed record GiveUpPlace(bool IsWanted, ShardNode? Master = null);

/// <summary>The answer to <see cref="GiveUpPlace"/>.</summary>
/// <param name="IsDone">The node has nothing that others need, and takes nothing any more.</param>
internal sealed record PlaceGivenUp(bool IsDone);

/// <summary>Time for the keyspace's regular work, <c>hz</c> times a second.</summary>
internal sealed class KeyspaceCron
{
    public static readonly KeyspaceCron Instance = new();
}

/// <summary>The engine has work left over. What is in the mailbox already goes first.</summary>
internal sealed class ContinueWork
{
    public static readonly ContinueWork Instance = new();
}
