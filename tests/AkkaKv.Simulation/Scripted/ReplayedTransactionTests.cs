using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router queues an open transaction again on a new connection, after its client has had QUEUED for each command.</summary>
public sealed class ReplayedTransactionTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    [Fact]
    public void A_transaction_runs_although_its_master_began_to_serve_only_between_the_replay_and_the_exec()
    {
        StartWithPatientRouter(new());
        var (client, master, replicas) = (Connect(Router), Master, Replicas);
        Assert.Equal("OK QUEUED", Send(client, "MULTI | INCR counter"));
        Kill(replicas);
        AwaitReply("NOREPLICAS", master, "SET", "probe", "1");
        BreakLinks(master);
        World.Run(1_000);
        Assert.Equal("QUEUED", Send(client, "PING"));

        Rejoin(replicas);

        Assert.Equal("1 PONG 1", Send(client, "EXEC | GET counter"));
    }
}
