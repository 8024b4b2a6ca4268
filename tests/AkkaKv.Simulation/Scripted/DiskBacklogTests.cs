using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A member misses several times the backlog, in a shard of 4 MB.</summary>
[Trait("Suite", "Core")]
public sealed class DiskBacklogTests(ITestOutputHelper output) : ExactlyOnceTestBase(output)
{
    private const int ValueBytes = 20_000;
    private const int Keys = 200;

    private int _writes;

    private long FullSyncs => long.Parse(Info(Master, "stats", "sync_full"), null);

    [Theory]
    [InlineData("kill")]
    [InlineData("stop")]
    [InlineData("power cut")]
    [InlineData("silence")]
    public void A_member_that_was_away_gets_only_what_it_missed(string cause)
    {
        var (away, fullSyncs) = (Fill(), FullSyncs);
        var cut = Cut(Master, away);
        switch (cause)
        {
            case "kill":
                Kill(away);
                break;
            case "stop":
                Stop(away);
                break;
            case "power cut":
                away.HoldDown();
                away.CutPower();
                break;
            default:
                World.Fabric.Add(cut);
                break;
        }

        Write(75);
        World.Run(120_000);
        var sentBytes = long.Parse(Info(Master, "stats", "total_net_repl_output_bytes"), null);
        World.Fabric.Remove(cut);
        Restart(away);
        Write(25);
        AssertEqualCopies();

        Assert.Equal(fullSyncs, FullSyncs);
        Assert.InRange(long.Parse(Info(Master, "stats", "total_net_repl_output_bytes"), null) - sentBytes, 100 * ValueBytes, 140 * ValueBytes);
    }

    [Fact]
    public void A_master_that_was_stopped_gets_only_what_it_missed_from_its_successor()
    {
        Fill();
        var former = Master;
        Stop(former);
        Write(75);
        Restart(former);
        AssertEqualCopies();
        Assert.Equal(0, FullSyncs);
    }

    [Fact]
    public void A_member_that_has_missed_more_than_the_data_gets_a_snapshot()
    {
        var (away, fullSyncs) = (Fill(), FullSyncs);
        Kill(away);
        Write(2 * Keys);
        AwaitLog(Master, "it is larger than the data");
        Restart(away);
        AssertEqualCopies();
        Assert.Equal(fullSyncs + 1, FullSyncs);
    }

    [Fact]
    public void A_healthy_shard_writes_no_backlog()
    {
        Fill();
        Write(2 * Keys);
        Assert.DoesNotContain(World.Trace.Lines, line => line.Contains("the backlog continues on disk", StringComparison.Ordinal));
    }

    private SimulatedHost Fill()
    {
        StartWithPatientRouter(new() { DataTuning = ["replication.backlog-size=256kb"] });
        Write(Keys);
        World.Run(5_000);
        return Replicas[0];
    }

    /// <summary>The counter shows a byte of the stream that was skipped or sent twice.</summary>
    private void Write(int count)
    {
        var link = Connect(Router);
        for (var end = _writes + count; _writes < end; _writes++)
        {
            Assert.Equal("OK", Ask(link, "SET", $"key:{_writes % Keys}", $"{_writes}".PadRight(ValueBytes, 'x')));
            Assert.Equal($"{_writes + 1}", Ask(link, "INCR", "writes"));
        }
    }

    private void AssertEqualCopies()
    {
        AwaitOrder();
        new ConvergenceChecker(World).CompareReplicas();
    }
}
