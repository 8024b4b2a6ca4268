using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests how long failover takes when the master of a quorum shard is killed with most of its four-second lease left.</summary>
public sealed class MasterExitDetectionTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_lease_is_waited_out_unless_one_sentinel_shares_the_kernel_of_the_master(bool isShared)
    {
        Launch(new() { DownAfterMs = 5_000 });
        foreach (var host in World.Hosts)
        {
            host.Hardware.Kernel = host.HasData || (isShared && host == Sentinel) ? 0 : 1;
        }

        AwaitOrder();
        AwaitClusterId();
        AwaitReply("1", Router, "INCR", "counter");

        Kill(Master);
        var killedAtMs = World.Queue.NowMs;
        Await("a read", () => Ask(Router, "GET", "counter") == "1");

        Assert.InRange(World.Queue.NowMs - killedAtMs, isShared ? 0 : 2_500, isShared ? 500 : 6_000);
    }
}
