using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel.World;

/// <summary>A sentinel monitor whose inputs the test supplies directly, for rules that need no simulated cluster.</summary>
internal sealed class MonitorTestDriver
{
    private readonly SentinelOutbox _outbox = new();

    public MonitorTestDriver(
        int quorum = 1, DeclaredVoters? voters = null, PersistedMasterState? restored = null, long downAfterMs = 1000, bool areFound = false,
        IProcessLivenessBeacons? beacons = null, long handshakeMs = 0)
    {
        Monitor = new MasterMonitor(
            new SentinelIdentity("s1", new HostPort("127.0.0.1", 26001)),
            new MasterSettings { Name = "mymaster", Address = Master, Quorum = quorum, DownAfterMs = downAfterMs },
            new SentinelTimings { HandshakeMs = handshakeMs },
            areFound ? null : voters ?? DeclaredVoters.Of("s1"),
            restored,
            0,
            1)
        {
            Beacons = beacons,
        };
    }

    public static HostPort Master { get; } = new("127.0.0.1", 7001);

    public MasterMonitor Monitor { get; }

    public long Now { get; private set; }

    /// <summary>All outputs that the sentinel monitor under test has produced so far, such as events to publish and connections to open.</summary>
    public List<SentinelEffect> Effects { get; } = [];

    public IEnumerable<string> Events => Effects.OfType<PublishEvent>().Select(happened => $"{happened.Channel} {happened.Message}");

    public int LastLink => Effects.OfType<OpenLink>().Last().Link;

    public MonitorTestDriver Feed(SentinelInput input)
    {
        Monitor.Step(Now, input, _outbox);
        Effects.AddRange(_outbox);
        _outbox.Clear();
        return this;
    }

    /// <summary>Makes the host's clock jump.</summary>
    public MonitorTestDriver SetClock(long stepMs)
    {
        Now += stepMs;
        return Feed(MonitorTimerElapsed.Instance);
    }

    /// <summary>Advances the clock by a duration, firing the sentinel monitor's timer at each of its deadlines on the way.</summary>
    public MonitorTestDriver Pass(long durationMs)
    {
        var end = Now + durationMs;
        while (Monitor.NextDeadline <= end)
        {
            Now = Monitor.NextDeadline;
            Feed(MonitorTimerElapsed.Instance);
        }
        Now = end;
        return this;
    }

    /// <summary>Simulates the link coming up, and the instance answering its first PING and INFO.</summary>
    public MonitorTestDriver Connect(string info = "run_id:aaaa\r\nrole:master\r\n")
    {
        Feed(MonitorTimerElapsed.Instance);
        Feed(new LinkOpened(LastLink));
        Pong();
        return Feed(new ReplyArrived(LastLink, SentCommandPurpose.Info, InstanceReplyKind.Text, info));
    }

    public MonitorTestDriver Pong(string text = "PONG", InstanceReplyKind kind = InstanceReplyKind.Status) =>
        Feed(new ReplyArrived(LastLink, SentCommandPurpose.Ping, kind, text));
}
