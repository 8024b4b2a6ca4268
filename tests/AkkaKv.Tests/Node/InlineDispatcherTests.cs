using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using AkkaKv.Actors.Dispatch;

namespace AkkaKv.Tests.Node;

public sealed class InlineDispatcherTests()
    : TestKit(ConfigurationFactory.ParseString(
        "inline { type = \"AkkaKv.Actors.Dispatch.InlineDispatcherConfigurator, AkkaKv.Actors\" }"))
{
    [Fact]
    public async Task A_message_runs_on_the_sending_thread_unless_that_thread_is_exempt()
    {
        var actor = Sys.ActorOf(Props.Create(() => new ThreadReportingActor()).WithDispatcher("inline"));
        await actor.Ask<int>("are you there?", TimeSpan.FromSeconds(10));
        var (borrowed, teller) = await TellFromThread(actor, spared: false);
        Assert.Equal(teller, borrowed);
        (var other, teller) = await TellFromThread(actor, spared: true);
        Assert.NotEqual(teller, other);
    }

    /// <summary>A socket thread that runs an actor inline must return to its own sockets, however many messages keep arriving for the actor.</summary>
    [Fact]
    public async Task A_borrowed_thread_is_released_even_if_the_actor_never_runs_out_of_work()
    {
        var actor = Sys.ActorOf(Props.Create(() => new EndlessWorkActor()).WithDispatcher("inline"));
        await actor.Ask<int>("how often?", TimeSpan.FromSeconds(10));
        var thread = new Thread(() => actor.Tell(EndlessWorkActor.Again));
        thread.Start();
        Assert.True(thread.Join(TimeSpan.FromSeconds(10)));
        var before = await actor.Ask<int>("how often?", TimeSpan.FromSeconds(10));
        Assert.InRange(before, 1, 20);
        await AwaitConditionAsync(async () => await actor.Ask<int>("how often?") > before);
    }

    /// <summary>A starting keyspace waits for its disk's thread, which reports to it. Most of these messages arrive before the actor has started.</summary>
    [Fact]
    public async Task An_actor_may_wait_in_its_first_message_for_a_thread_that_sends_to_it()
    {
        for (var i = 0; i < 100; i++)
        {
            var actor = Sys.ActorOf(Props.Create(() => new SenderAwaitingActor()).WithDispatcher("inline"));
            Assert.True(await actor.Ask<bool>("did the sender get through?", TimeSpan.FromSeconds(30)));
        }
    }

    private static async Task<(int Ran, int Teller)> TellFromThread(IActorRef actor, bool spared)
    {
        var ran = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var teller = 0;
        var thread = new Thread(() =>
        {
            teller = Environment.CurrentManagedThreadId;
            if (spared)
            {
                InlineDispatcher.ExcludeThisThread();
            }

            actor.Tell(ran);

            // Keep the sending thread alive until the actor has handled the message, so that no other thread can get the same thread id.
            ran.Task.Wait(TimeSpan.FromSeconds(10));
        });
        thread.Start();
        return (await ran.Task.WaitAsync(TimeSpan.FromSeconds(10)), teller);
    }

    private sealed class EndlessWorkActor : UntypedActor
    {
        public const string Again = "again";

        private int _count;

        protected override void OnReceive(object message)
        {
            if (message is not Again)
            {
                Sender.Tell(_count);
                return;
            }

            _count++;
            Thread.Sleep(1);
            Self.Tell(Again);
        }
    }

    private sealed class SenderAwaitingActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string)
            {
                var self = Self;
                var thread = new Thread(() => self.Tell(0, self));
                thread.Start();
                Sender.Tell(thread.Join(TimeSpan.FromSeconds(8)));
            }
        }
    }

    private sealed class ThreadReportingActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is TaskCompletionSource<int> ran)
            {
                ran.SetResult(Environment.CurrentManagedThreadId);
            }
            else
            {
                Sender.Tell(Environment.CurrentManagedThreadId);
            }
        }
    }
}
