using Akka.Actor;
using Akka.TestKit.Xunit2;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster;

namespace AkkaKv.Tests.Node;

/// <summary>Tests on which thread the dispatcher runs a sentinel's actor.</summary>
public sealed class SentinelDispatcherTests() : TestKit(ActorSystemConfiguration.Defaults)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private static readonly ThreadLocal<bool> IsTelling = new();

    [Fact]
    public async Task A_heartbeat_is_handled_on_the_receiving_thread_and_its_follow_up_work_is_not()
    {
        var actor = Sys.ActorOf(Props.Create(() => new ThreadReporterActor(TestActor)).WithDispatcher(ActorSystemConfiguration.SentinelDispatcher));

        // Retry until a heartbeat is handled on the sender's thread, because the actor runs on the thread pool until it has finished starting.
        await AwaitConditionAsync(
            async () =>
            {
                IsTelling.Value = true;
                actor.Tell(new LeaseReturned("mymaster", "run", 1));
                IsTelling.Value = false;
                var wasInline = await ExpectMsgAsync<bool>(Deadline);
                await ExpectMsgAsync(false, Deadline);
                return wasInline;
            },
            Deadline,
            TimeSpan.FromMilliseconds(10));
    }

    /// <summary>With one message for each turn, a sentinel on a busy thread pool gets heartbeats faster than it handles them, and never catches up.</summary>
    [Fact]
    public async Task Waiting_messages_are_handled_in_one_turn_on_the_thread_pool()
    {
        const int heartbeats = 50;
        var actor = Sys.ActorOf(Props.Create(() => new TurnReporterActor(TestActor)).WithDispatcher(ActorSystemConfiguration.SentinelDispatcher));
        var allAreSent = new TaskCompletionSource();

        actor.Tell(allAreSent.Task);
        await ExpectMsgAsync("waits", Deadline);
        for (var i = 0; i < heartbeats; i++)
        {
            actor.Tell(new LeaseReturned("mymaster", "run", i));
        }

        allAreSent.SetResult();

        for (var i = 0; i < heartbeats; i++)
        {
            await ExpectMsgAsync("same turn", Deadline);
        }
    }

    /// <summary>Waits for a task, and reports for each later message whether the thread has returned to the pool since.</summary>
    private sealed class TurnReporterActor(IActorRef test) : UntypedActor
    {
        // The thread pool clears such values after each work item.
        private readonly AsyncLocal<bool> _hasWaited = new();

        protected override void OnReceive(object message)
        {
            if (message is Task task)
            {
                test.Tell("waits");
                _hasWaited.Value = task.Wait(Deadline);
            }
            else
            {
                test.Tell(_hasWaited.Value ? "same turn" : "another turn");
            }
        }
    }

    private sealed class ThreadReporterActor(IActorRef test) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            test.Tell(IsTelling.Value);
            if (message is LeaseMessage)
            {
                Self.Tell("may wait");
            }
        }
    }
}
