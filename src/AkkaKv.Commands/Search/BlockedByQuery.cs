using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Search;

/// <summary>The state of a client that waits for a search query, which runs in short time slices between other requests.</summary>
internal sealed record BlockedByQuery(QueryScheduler Scheduler, RunningQuery Query, CommandRow Row, OwnedRequestArguments Request) : BlockedOnBackgroundJob
{
    /// <summary>The search query's entry in the linked list from which the scheduler runs queries in round-robin order.</summary>
    public LinkedListNode<ClientSession>? SchedulerNode { get; set; }

    public override void HandleHalfClose() => Scheduler.HandleHalfClose(this);

    public override void Forget() => Scheduler.Forget(this);
}
