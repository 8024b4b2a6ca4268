using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests what happens when a background save fails and no automatic save is due soon.</summary>
public sealed class FailedSaveTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void The_node_accepts_writes_again_when_its_disk_recovers()
    {
        Start(new() { AppendFsync = null, DownAfterMs = 30_000, DataTuning = ["persistence.save=3600 1"] });
        var master = Master;
        master.Disk.FailRenames = 1;
        Assert.Equal("Background saving started", Ask(master, "BGSAVE"));
        AwaitReply("MISCONF", master, "PING");

        master.Disk.FailRenames = 0;
        World.Run(6_000);

        Assert.Equal("OK", Ask(master, "SET", "key", "value"));
    }
}
