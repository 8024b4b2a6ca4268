using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Sessions;

/// <summary>Blocked in BLPOP or a similar command until one of its keys has data.</summary>
/// <param name="Request">The request that waits.</param>
/// <param name="Row">Its command.</param>
/// <param name="DatabaseIndex">The index of the selected database. The wait stays with this index after SWAPDB.</param>
/// <param name="Wait">How the command resumes.</param>
public sealed record BlockedOnKeys(OwnedArguments Request, CommandRow Row, int DatabaseIndex, KeyWait Wait) : BlockedState
{
    /// <summary>The session's nodes in the keys' wait queues, one per distinct key.</summary>
    internal List<LinkedListNode<ClientSession>> Queued { get; } = [];

    /// <summary>The keys of <see cref="Queued"/>.</summary>
    internal List<AwaitedKey> Keys { get; } = [];

    /// <summary>How long the command ran before it began to wait.</summary>
    internal long Nanoseconds { get; set; }
}
