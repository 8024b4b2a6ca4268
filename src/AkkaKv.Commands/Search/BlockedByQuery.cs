using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>Until a query that runs in slices has its reply.</summary>
internal sealed record BlockedByQuery(RunningQuery Query, CommandRow Row, OwnedArguments Request) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;

    /// <summary>How long its slices have run, together.</summary>
    public long Nanoseconds { get; set; }

    /// <summary>Its place in the scheduler's round.</summary>
    public LinkedListNode<ClientSession>? Turn { get; set; }
}
