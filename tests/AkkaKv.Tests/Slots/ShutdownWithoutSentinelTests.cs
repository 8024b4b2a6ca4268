using AkkaKv.DataNode.Placement;

namespace AkkaKv.Tests.Slots;

/// <summary>Tests how a node that was told to stop behaves when no sentinel answers it.</summary>
public sealed class ShutdownWithoutSentinelTests
{
    private const long TimeoutMs = 300_000;

    private readonly ShutdownPermissionWaitPolicy _wait = new(askedAt: 0, TimeoutMs, now: 0);

    [Fact]
    public void A_node_warns_and_waits_for_the_whole_timeout_while_another_shard_keeps_running()
    {
        Assert.Equal(ShutdownPermissionNextAction.AskAll, _wait.Next(1_000));
        for (long now = 4_000; now < TimeoutMs; now += 1_000)
        {
            _wait.OnOtherShardReply(now - 1_000);
            Assert.Equal(ShutdownPermissionNextAction.WarnAndAskAll, _wait.Next(now));
        }

        Assert.Equal(ShutdownPermissionNextAction.StopAfterTimeout, _wait.Next(TimeoutMs));
    }

    [Fact]
    public void A_node_stops_within_seconds_when_the_whole_cluster_stops()
    {
        _wait.OnSentinelReply(500);

        Assert.Equal(ShutdownPermissionNextAction.AskSentinels, _wait.Next(600));
        Assert.Equal(ShutdownPermissionNextAction.StopAlone, _wait.Next(4_500));
    }
}
