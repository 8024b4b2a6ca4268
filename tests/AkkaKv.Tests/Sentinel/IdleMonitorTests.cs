using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Tests.Sentinel.World;

namespace AkkaKv.Tests.Sentinel;

/// <summary>
/// Tests the sentinel's fast path: while all nodes are up, a PONG or an unchanged hello message is only recorded. The fast path must not delay the reaction to
/// any change.
/// </summary>
public class IdleMonitorTests
{
    private const string Peer = "sentinel s2 127.0.0.1 26002 @ mymaster 127.0.0.1 7001";

    private static readonly SentinelHello Hello = new(
        "mymaster", "s2", new HostPort("127.0.0.1", 26002), 0, MonitorTestDriver.Master, 0, false, "", 0, FailoverPhase.None, 0);

    private readonly MonitorTestDriver _probe = new MonitorTestDriver(voters: DeclaredVoters.Of("s1", "s2")).Connect();

    public IdleMonitorTests()
    {
        for (var beat = 0; beat < 10; beat++)
        {
            _probe.Pass(200).Pong().Feed(new PeerMessageArrived(Hello));
        }
    }

    [Fact]
    public void A_changed_hello_is_acted_on_at_once()
    {
        _probe.Feed(new PeerMessageArrived(Hello with { CurrentEpoch = 7 }));
        Assert.Contains(_probe.Effects, effect => effect is BroadcastToSentinels { Message: SentinelHello { CurrentEpoch: 7 } });
    }

    [Fact]
    public void A_silent_peer_is_down_after_down_after_and_up_with_the_same_hello_as_before()
    {
        for (var beat = 0; beat < 5; beat++)
        {
            _probe.Pass(200).Pong();
        }

        Assert.DoesNotContain($"+sdown {Peer}", _probe.Events);
        Assert.Contains($"+sdown {Peer}", _probe.Pass(1).Events);
        Assert.Contains($"-sdown {Peer}", _probe.Feed(new PeerMessageArrived(Hello)).Events);
    }

    [Fact]
    public void A_repeated_hello_that_comes_before_an_overdue_timer_sends_the_PING()
    {
        var outbox = new SentinelOutbox();
        _probe.Monitor.Step(_probe.Monitor.NextDeadline, new PeerMessageArrived(Hello), outbox);
        Assert.Contains(outbox, effect => effect is SendCommand { Tag: SentCommandPurpose.Ping });
    }
}
