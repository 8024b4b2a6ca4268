using AkkaKv.Commands.Sessions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>The state of a client that waits for a search query, which runs in short time slices between other requests.</summary>
internal sealed record BlockedByQuery(RunningQuery Query, CommandRow Row, OwnedRequestArguments Request) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;

    /// <summary>The total run time of the search query over all its time slices.</summary>
    public long Nanoseconds { get; set; }

    /// <summary>The search query's entry in the linked list from which the scheduler runs queries in round-robin order.</summary>
    public LinkedListNode<ClientSession>? SchedulerNode { get; set; }
}
