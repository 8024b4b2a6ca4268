using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel.World;

/// <summary>
/// A test driver for one sentinel's master monitor, which starts with its persisted votes intact. Connections open at once, and every PING and INFO is answered
/// unless the test has cut the connection.
/// </summary>
internal sealed class RedisSentinelTestDriver
{
    private readonly SentinelOutbox _outbox = new();
    private readonly Dictionary<int, int> _ports = [];
    private bool _masterIsSilent;

    public RedisSentinelTestDriver(DeclaredVoters? voters, int quorum = 1) => Monitor = new MasterMonitor(
        new SentinelIdentity("s1", new HostPort("127.0.0.1", 26001)),
        new MasterSettings { Name = "mymaster", Address = MonitorTestDriver.Master, Quorum = quorum, DownAfterMs = 1000 },
        new SentinelTimings(),
        voters,
        new PersistedMasterState("mymaster", MonitorTestDriver.Master, 0, 0, "", 0, [], [], null),
        0,
        1);

    public MasterMonitor Monitor { get; }

    public long Now { get; private set; }

    public List<SentinelEffect> Effects { get; } = [];

    public IEnumerable<string> Events => Effects.OfType<PublishEvent>().Select(happened => $"{happened.Channel} {happened.Message}");

    public IEnumerable<SendCommand> Sent(string command) => Effects.OfType<SendCommand>().Where(send => send.Arguments[0] == command);

    /// <summary>Runs the sentinel monitor's first timer tick, and opens its link to the master.</summary>
    public RedisSentinelTestDriver Settle() => Feed(MonitorTimerElapsed.Instance).OpenLinkTo(7001);

    public RedisSentinelTestDriver OpenLinkTo(int port)
    {
        foreach (var (link, _) in _ports.Where(known => known.Value == port).ToList())
        {
            Feed(new LinkOpened(link));
        }

        return this;
    }

    /// <summary>Makes the master stop answering for long enough to be considered down.</summary>
    public void MasterFallsSilent()
    {
        _masterIsSilent = true;
        Pass(1_600);
    }

    public RedisSentinelTestDriver Pass(long durationMs)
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

    public RedisSentinelTestDriver Feed(SentinelInput input)
    {
        Monitor.Step(Now, input, _outbox);
        var effects = _outbox.ToList();
        _outbox.Clear();
        Effects.AddRange(effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case OpenLink open:
                    _ports[open.Link] = open.Address.Port;
                    break;
                case SendCommand send when !(_masterIsSilent && _ports[send.Link] == 7001):
                    Answer(send);
                    break;
            }
        }
        return this;
    }

    private void Answer(SendCommand send)
    {
        if (send.Tag == SentCommandPurpose.Ping)
        {
            Feed(new ReplyArrived(send.Link, SentCommandPurpose.Ping, InstanceReplyKind.Status, "PONG"));
        }
        else if (send.Tag == SentCommandPurpose.Info)
        {
            Feed(new ReplyArrived(send.Link, SentCommandPurpose.Info, InstanceReplyKind.Text, "run_id:aaaa\r\nrole:master\r\n"));
        }
    }
}
