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
