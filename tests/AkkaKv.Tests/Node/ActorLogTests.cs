using Akka.Actor;
using Akka.Event;
using Akka.TestKit.Xunit2;
using AkkaKv.Actors.Composition;

namespace AkkaKv.Tests.Node;

/// <summary>Tests the log of the actors that a machine's shard copies have in one actor system.</summary>
public sealed class ActorLogTests : TestKit
{
    [Theory]
    [InlineData("lease", "No lease for 5 s")]
    [InlineData("lease.2", "Copy 2: No lease for 5 s")]
    public async Task A_line_names_the_copy_of_its_actor(string actorName, string expected)
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Sys.ActorOf(Props.Create(() => new WarningActor()), actorName).Tell(5);

        Assert.Equal(expected, (await ExpectMsgAsync<Warning>(TimeSpan.FromSeconds(30))).Message.ToString());
    }

    private sealed class WarningActor : UntypedActor
    {
        protected override void OnReceive(object message) => Context.GetActorLog().Warning("No lease for {0} s", message);
    }
}
