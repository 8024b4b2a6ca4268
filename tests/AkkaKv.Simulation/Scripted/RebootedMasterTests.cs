using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A master's machine loses power, and the node comes back as the master. Nothing tells the router that its connections are dead.</summary>
public sealed class RebootedMasterTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_subscriber_that_may_have_missed_messages_is_disconnected()
    {
        Start(new() { NodesPerShard = 1, Sentinels = 1, HasQuorum = false });
        var subscriber = Connect(Router);
        Ask(subscriber, "SUBSCRIBE", "news");
        World.Run(1_000);
        Assert.True(subscriber.IsOpen);

        Node(1).CutPower();

        Await("the end of the connection", () => subscriber.WasClosedByServer, timeoutMs: 21_000);
    }

    [Fact]
    public void A_router_whose_handshake_was_never_answered_reconnects()
    {
        Start(new() { NodesPerShard = 1, Sentinels = 1, HasQuorum = false });
        Kill(Node(1));
        World.Run(1_000);
        Pause(Router);
        Restart(Node(1));
        AwaitReply("PONG", Node(1), "PING");
        Pause(Node(1));
        Resume(Router);
        World.Run(1_000);

        Node(1).CutPower();

        AwaitReply("OK", Router, "SET", "key", "value");
    }
}
