using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Tests.Sentinel.World;

/// <summary>A simulated sentinel process that monitors one master. It can crash, and its persisted state survives the crash.</summary>
internal sealed class FakeSentinel(SentinelGroupSimulation world, string id, MasterSettings settings, DeclaredVoters? voters)
{
    private readonly SentinelOutbox _outbox = new();
    private readonly Dictionary<int, FakeMonitoredDataNode> _links = [];
    private readonly HashSet<int> _listening = [];
    private readonly SentinelLinks _sentinels = new(world, id);
    private readonly Dictionary<long, string> _votes = [];
    private long _scheduledFor = long.MaxValue;
    private int _incarnation;

    public string Id { get; } = id;

    public int Port { get; } = 26000 + int.Parse(id[1..]);

    public MasterMonitor? Monitor { get; private set; }

    public bool IsRunning => Monitor is not null;

    /// <summary>The time until which the simulated sentinel process is paused. Incoming data wait in its sockets meanwhile.</summary>
    public long PausedUntil { get; set; }

    /// <summary>The sentinel's last persisted state.</summary>
    public PersistedMasterState? Disk { get; set; }

    /// <summary>How often the sentinel has persisted its state.</summary>
    public int WriteCount { get; private set; }

    public List<FailoverTimeline> Timelines { get; } = [];

    /// <summary>The scripts that the sentinel has asked to run, with their arguments.</summary>
    public List<string> Scripts { get; } = [];

    public List<AnnounceMaster> Announcements { get; } = [];

    public MasterSummary? Summary { get; private set; }

    public void Start()
    {
        _incarnation++;
        _scheduledFor = long.MaxValue;
        Monitor = new MasterMonitor(
            new SentinelIdentity(Id, new HostPort("127.0.0.1", Port)),
            settings,
            new SentinelTimings(),
            voters,
            Disk,
            world.Now,
            (ulong)Port);
        Feed(MonitorTimerElapsed.Instance);
    }

    public void Crash()
    {
        _incarnation++;
        Monitor = null;
        _links.Clear();
        _listening.Clear();
        _sentinels.Clear();
        foreach (var other in world.Sentinels)
        {
            other._sentinels.Lose(this);
        }
    }

    /// <summary>Delivers a hello message published on a Redis instance to this sentinel, if the sentinel is subscribed on that instance.</summary>
    public void Hear(FakeMonitoredDataNode instance, string payload)
    {
        foreach (var link in _listening.Where(link => _links.GetValueOrDefault(link) == instance))
        {
            FeedAfter(SentinelGroupSimulation.LatencyMs, new RedisHelloArrived(payload));
        }
    }

    public void Feed(SentinelInput input)
    {
        if (Monitor is not { } monitor)
        {
            return;
        }

        if (world.Now < PausedUntil)
        {
            FeedAfter(PausedUntil - world.Now, input);
            return;
        }
        monitor.Step(world.Now, input, _outbox);
        Perform();
        Schedule();
    }

    /// <summary>Executes a SENTINEL subcommand that concerns the monitored master.</summary>
    public void Execute(SentinelArguments request, ReplyWriter reply)
    {
        PerMasterSentinelCommands.Execute(Monitor ?? throw new InvalidOperationException($"{Id} has crashed."), world.Now, request, reply, _outbox);
        Perform();
        Schedule();
    }

    /// <summary>Delivers an input to the monitor after a delay, unless the sentinel has restarted meanwhile.</summary>
    public void FeedAfter(long delayMs, SentinelInput input)
    {
        var incarnation = _incarnation;
        world.After(delayMs, () =>
        {
            if (incarnation == _incarnation)
            {
                Feed(input);
            }
        });
    }

    public void LoseLinks(FakeMonitoredDataNode instance, LinkFailure reason, int exceptLink = 0)
    {
        foreach (var (link, _) in _links.Where(entry => entry.Value == instance && entry.Key != exceptLink).ToList())
        {
            _links.Remove(link);
            FeedAfter(SentinelGroupSimulation.LatencyMs, new LinkLost(link, reason));
        }
    }

    private void Perform()
    {
        // A test scenario may crash this sentinel while one of its effects is being performed. The remaining effects are then discarded.
        var incarnation = _incarnation;
        foreach (var effect in _outbox.ToList())
        {
            if (incarnation != _incarnation)
            {
                break;
            }

            Perform(effect);
        }
        _outbox.Clear();
    }

    private void Perform(SentinelEffect effect)
    {
        switch (effect)
        {
            case OpenLink open:
                Open(open);
                break;
            case CloseLink close:
                _links.Remove(close.Link);
                _sentinels.Close(close.Link);
                break;
            case SendCommand send:
                Send(send);
                break;
            case PersistMasterState persist:
                WriteCount++;
                WriteDown(persist.State);
                break;
            // When no list of voters is configured, sentinels talk to each other only over RESP. So validate this direct sentinel-to-sentinel message, but do
            // not deliver it.
            case SendToPeerSentinel { Message: var message } when voters is null:
                Checked(message);
                break;
            case BroadcastToSentinels { Message: var message } when voters is null:
                Checked(message);
                break;
            case SendToPeerSentinel tell:
                world.Deliver(Id, tell.PeerId, Checked(tell.Message));
                break;
            case BroadcastToSentinels tell:
                world.Broadcast(Id, Checked(tell.Message));
                break;
            case PublishEvent { Level: SentinelEventSeverity.Verbose }:
                // Do not log verbose events: they only repeat what the test scenario made an instance report, and Redis's logs omit them too.
                break;
            case PublishEvent happened:
                world.Log(Id, $"{happened.Channel} {happened.Message}");
                break;
            case WriteLog line:
                world.Log(Id, line.Line);
                break;
            case RecordFailoverTimeline record:
                Timelines.Add(record.Timeline);
                break;
            case AnnounceHandover or GrantLease or ReportLostLink:
                break;
            case AnnounceMaster announcement:
                Announcements.Add(announcement);
                break;
            case MasterSummaryChanged changed:
                Summary = changed.Summary;
                break;
            case RunUserScript script:
                Scripts.Add(string.Join(' ', script.Arguments));
                break;
            default:
                throw new InvalidOperationException($"Unknown effect {effect}.");
        }
    }

    private void Open(OpenLink open)
    {
        if (_sentinels.Open(this, open))
        {
            return;
        }

        if (world.Instance(open.Address.Port) is not { } instance || !world.CanTalk(Id, instance.Port.ToString()))
        {
            return;
        }

        if (!instance.IsAlive)
        {
            FeedAfter(SentinelGroupSimulation.LatencyMs, new LinkLost(open.Link, LinkFailure.Refused));
            return;
        }
        _links[open.Link] = instance;
        FeedAfter(SentinelGroupSimulation.LatencyMs, new LinkOpened(open.Link));
    }

    private void Send(SendCommand send)
    {
        if (_sentinels.Send(this, send) || !_links.TryGetValue(send.Link, out var instance))
        {
            return;
        }

        if (send.Arguments[0] == "SUBSCRIBE")
        {
            _listening.Add(send.Link);
        }

        var incarnation = _incarnation;
        world.After(SentinelGroupSimulation.LatencyMs, () =>
        {
            if (incarnation != _incarnation || !_links.ContainsKey(send.Link))
            {
                return;
            }

            if (!instance.IsAlive || instance.IsFrozen || !world.CanTalk(Id, instance.Port.ToString()))
            {
                return;
            }

            var (kind, text) = instance.Execute(Id, send.Link, send.Arguments);
            FeedAfter(SentinelGroupSimulation.LatencyMs, new ReplyArrived(send.Link, send.Tag, kind, text));
        });
    }

    private void WriteDown(PersistedMasterState state)
    {
        Assert.True(Disk is null || state.CurrentEpoch >= Disk.CurrentEpoch, $"{Id} took its epoch back.");
        Assert.True(Disk is null || state.ConfigEpoch >= Disk.ConfigEpoch, $"{Id} took its config epoch back.");
        if (state.LeaderEpoch > 0)
        {
            Assert.True(
                !_votes.TryGetValue(state.LeaderEpoch, out var voted) || voted == state.Leader,
                $"{Id} voted twice in epoch {state.LeaderEpoch}.");
            _votes[state.LeaderEpoch] = state.Leader;
        }
        // Encode and decode the sentinel's state, to check that it can be read back.
        Disk = SentinelStateCodec.Decode(SentinelStateCodec.Encode(SentinelState.New(Id).With(state))).Find(state.Name);
    }

    /// <summary>Asserts that a sentinel's outgoing message reveals no vote or configuration epoch that the sentinel has not yet persisted.</summary>
    private PeerMessage Checked(PeerMessage message)
    {
        var leaderEpoch = message switch
        {
            VoteReply reply => reply.LeaderEpoch,
            VoteRequest request => request.Epoch,
            SentinelHello hello => hello.LeaderEpoch,
            _ => 0,
        };
        Assert.True(leaderEpoch <= (Disk?.LeaderEpoch ?? 0), $"{Id} told a vote that it had not written down: {message}");
        if (message is SentinelHello { ConfigEpoch: var configEpoch })
        {
            Assert.True(configEpoch <= (Disk?.ConfigEpoch ?? 0), $"{Id} told a configuration that it had not written down: {message}");
        }

        if (message is SentinelHello { Phase: FailoverPhase.Leading } leading)
        {
            world.Leads(Id, leading.FailoverEpoch);
        }

        return message;
    }

    private void Schedule()
    {
        if (Monitor is not { } monitor || monitor.NextDeadline >= _scheduledFor && _scheduledFor > world.Now)
        {
            return;
        }

        _scheduledFor = monitor.NextDeadline;
        var incarnation = _incarnation;
        var at = _scheduledFor;
        world.After(at - world.Now, () =>
        {
            if (incarnation != _incarnation || at != _scheduledFor)
            {
                return;
            }

            _scheduledFor = long.MaxValue;
            Feed(MonitorTimerElapsed.Instance);
        });
    }
}
