using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

public sealed class StoppingMasterTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_that_waits_for_a_replica_answers_reads_and_holds_writes_until_the_shutdown_is_aborted(bool isSignal)
    {
        Launch(new() { HasQuorum = false, AreVotersDiscovered = true, Routers = 0 });
        World.Run(8_000);
        var master = Master;
        Pause(Replicas);
        Assert.Equal("OK", Ask(master, "SET", "key", "old"));
        string? shutdown = null, write = null;
        if (isSignal)
        {
            master.Terminate();
        }
        else
        {
            Connect(master).Call(["SHUTDOWN"], PatienceMs, reply => shutdown = reply?.Text);
        }

        World.Run(500);
        Connect(master).Call(["SET", "key", "new"], PatienceMs, reply => write = reply?.Text);
        World.Run(500);
        Assert.Equal("old", Ask(master, "GET", "key"));
        Assert.Contains("role:master", Ask(master, "INFO"));
        Assert.Null(write);

        var process = master.Process;
        Assert.Equal("OK", Ask(master, "SHUTDOWN", "ABORT"));
        World.Run(11_000);
        Assert.Same(process, master.Process);
        Assert.Equal("OK", write);
        Assert.Equal(isSignal ? null : "ERR Errors trying to SHUTDOWN. Check logs.", shutdown);
        Assert.Equal("ERR No shutdown in progress.", Ask(master, "SHUTDOWN", "ABORT"));

        Stop(master);
    }
}
