using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The state of a session that is blocked in BLPOP or a similar command until one of its keys has data.</summary>
/// <param name="Request">The blocked request.</param>
/// <param name="Row">The blocked request's row in the command table.</param>
/// <param name="DatabaseIndex">
/// The index of the session's selected database. After SWAPDB the session stays blocked on the database that now has this index.
/// </param>
/// <param name="Wait">The handler that serves the blocked command once a key has data.</param>
public sealed record BlockedOnKeys(OwnedRequestArguments Request, CommandRow Row, int DatabaseIndex, KeyWaitCondition Wait) : BlockedState
{
    /// <summary>The session's nodes in the keys' wait queues, one per distinct key.</summary>
    internal List<LinkedListNode<ClientSession>> Queued { get; } = [];

    /// <summary>The keys that the session is blocked on, in the same order as its wait queue entries in <see cref="Queued"/>.</summary>
    internal List<AwaitedKey> Keys { get; } = [];

    /// <summary>How long the command executed before it blocked, in nanoseconds.</summary>
    internal long Nanoseconds { get; set; }

    /// <summary>The awaited keys, and the others that the command uses when it is served, such as the destination of a BLMOVE.</summary>
    internal IEnumerable<byte[]> AllKeys()
    {
        List<(int Position, KeySpec Spec)> named = [];
        CommandKeyExtractor.TryFind(Row, Request.View, named);
        return Keys.Select(awaited => awaited.Key).Concat(named.Select(key => Request.View[key.Position].ToArray()));
    }
}
