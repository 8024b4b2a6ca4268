using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Instances;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Peers;

/// <summary>
/// Speaks Redis Sentinel's protocol with the voters that are Redis Sentinels, or with all voters if no voter list is configured. It discovers them on the data
/// nodes' <c>__sentinel__:hello</c> channel, sends them hellos both on that channel and directly, and queries them with SENTINEL IS-MASTER-DOWN-BY-ADDR. Their
/// messages are translated into AkkaKv's peer messages. Without such voters, it opens no connection.
/// </summary>
internal sealed class RedisSentinelPeers(MasterMonitorState monitor, PeerTracker peers, FailoverStateMachine failover)
{
    private readonly Dictionary<string, RedisSentinelConnection> _sentinels = new(StringComparer.Ordinal);
    private readonly Dictionary<HostPort, ReconnectingLink> _listening = [];
    private readonly HashSet<string> _warnedAbout = new(StringComparer.Ordinal);
    private readonly SentinelAnnounceAddress _ownAddress = new(monitor);
    private string _lastHello = "";
    private long _helloSentAt;

    public long NextDeadline
    {
        get
        {
            if (!monitor.Voters.HasRedisSentinels)
            {
                return long.MaxValue;
            }

            var next = _helloSentAt + PeerSentinel.RedisHelloPeriodMs;
            foreach (var sentinel in _sentinels.Values)
            {
                next = Math.Min(next, sentinel.NextDeadline);
            }

            foreach (var link in _listening.Values)
            {
                next = Math.Min(next, link.NextDeadline);
            }

            return next;
        }
    }

    /// <summary>
    /// Maintains the connections used to talk to Redis Sentinel peers, and sends any hello messages and queries that are due. Call it each time the master's
    /// monitor has handled an input.
    /// </summary>
    public void Maintain()
    {
        if (!monitor.Voters.HasRedisSentinels)
        {
            return;
        }

        Listen();
        MaintainPeerConnections();
        SendHelloIfDue();
    }

    public bool Opened(LinkOpened opened)
    {
        var number = opened.Link;
        _ownAddress.ConnectedFrom(opened.LocalHost);
        if (FindListening(number) is { } link)
        {
            link.Opened();
            Subscribe(link);
            return true;
        }
        if (Find(number) is not { } sentinel)
        {
            // A connection to a data node has opened. Forget the last hello message sent, so that this sentinel publishes its hello on that node at once.
            _lastHello = "";
            return false;
        }
        sentinel.Opened();
        sentinel.SendHello(BuildHello());
        return true;
    }

    public void Lost(int number)
    {
        FindListening(number)?.Failed();
        Find(number)?.Link.Failed();
    }

    /// <summary>
    /// Handles a reply on a connection used to talk to Redis Sentinel peers; a PONG shows that the peer is alive. Returns false if the reply arrived on any
    /// other connection.
    /// </summary>
    public bool Answered(ReplyArrived reply)
    {
        if (Find(reply.Link) is not { } sentinel)
        {
            return FindListening(reply.Link) is not null;
        }

        if (reply is { Tag: SentCommandPurpose.Ping, Kind: InstanceReplyKind.Status })
        {
            sentinel.Link.Heard();
            if (monitor.FindPeer(sentinel.Id) is { } peer)
            {
                peer.HeardAt = monitor.Now;
            }
        }
        return true;
    }

    /// <summary>Handles a hello from any source. This sentinel's own hellos come back too, and prove that the subscription works.</summary>
    public void OnHelloPayload(string payload)
    {
        if (RedisSentinelHello.Parse(payload) is not { } greeting || greeting.MasterName != monitor.Settings.Name)
        {
            return;
        }

        foreach (var link in _listening.Values.Where(link => link.IsUp))
        {
            link.Heard();
        }

        if (greeting.SenderId == monitor.Identity.Id)
        {
            WarnIfDuplicateId(greeting);
            return;
        }
        if (!monitor.Voters.IsRedisSentinel(greeting.SenderId))
        {
            WarnIfNotVoter(greeting);
            return;
        }
        var sentinel = _sentinels.GetValueOrDefault(greeting.SenderId);
        var peer = monitor.FindPeer(greeting.SenderId);
        peers.OnHello(new SentinelHello(
            monitor.Settings.Name,
            greeting.SenderId,
            greeting.SenderAddress,
            greeting.CurrentEpoch,
            greeting.MasterAddress,
            greeting.ConfigEpoch,
            sentinel is { SeesMasterDown: true } && monitor.Now - sentinel.DownReplyAt <= 5 * monitor.Timings.AskPeriodMs,
            peer?.Leader ?? "",
            peer?.LeaderEpoch ?? 0,
            FailoverPhase.None,
            0));
    }

    public void OnMasterDownReply(MasterDownReplyArrived opinion)
    {
        if (Find(opinion.Link) is not { } sentinel)
        {
            return;
        }

        var askedEpoch = sentinel.Answered(opinion);
        if (monitor.FindPeer(sentinel.Id) is not { } peer)
        {
            return;
        }

        peer.HeardAt = monitor.Now;
        if (opinion.Leader.Length > 0)
        {
            (peer.Leader, peer.LeaderEpoch) = (opinion.Leader, opinion.LeaderEpoch);
        }

        if (peer.Hello is { } hello)
        {
            peer.Hello = hello with
            {
                MasterDown = opinion.IsDown,
                MasterAddress = monitor.Master.Address,
                Leader = peer.Leader,
                LeaderEpoch = peer.LeaderEpoch,
            };
        }

        if (askedEpoch != 0)
        {
            failover.OnVote(new VoteReply(monitor.Settings.Name, sentinel.Id, askedEpoch, opinion.Leader, opinion.LeaderEpoch));
        }
    }

    public void Close()
    {
        foreach (var link in _listening.Values)
        {
            link.Close();
        }

        foreach (var sentinel in _sentinels.Values)
        {
            sentinel.Link.Close();
        }
    }

    private void Listen()
    {
        foreach (var instance in monitor.Instances)
        {
            if (!_listening.ContainsKey(instance.Address))
            {
                _listening.Add(instance.Address, new ReconnectingLink(monitor, instance.Address));
            }
        }
        foreach (var (address, link) in _listening.ToList())
        {
            if (monitor.Master.Address != address && monitor.FindReplica(address) is null)
            {
                link.Close();
                _listening.Remove(address);
                continue;
            }
            // This sentinel receives its own hello message on the subscription every two seconds, so a connection that stays silent must be broken.
            if (link.IsUp && monitor.Now - link.HeardAt > 3 * PeerSentinel.RedisHelloPeriodMs)
            {
                link.Close();
            }

            link.Maintain();
        }
    }

    private void MaintainPeerConnections()
    {
        foreach (var peer in monitor.Peers.Where(peer => peer.IsRedisSentinel))
        {
            if (_sentinels.TryGetValue(peer.Id, out var known) && known.Link.Address == peer.Address)
            {
                continue;
            }

            known?.Link.Close();
            _sentinels[peer.Id] = new RedisSentinelConnection(monitor, peer.Id, peer.Address);
        }
        var candidacy = failover.State == FailoverState.WaitStart ? failover.Epoch : 0;
        foreach (var sentinel in _sentinels.Values.ToList())
        {
            if (monitor.FindPeer(sentinel.Id) is null)
            {
                sentinel.Link.Close();
                _sentinels.Remove(sentinel.Id);
                continue;
            }
            sentinel.Maintain(candidacy);
        }
    }

    private void SendHelloIfDue()
    {
        var greeting = BuildHello();
        if (greeting == _lastHello && monitor.Now - _helloSentAt < PeerSentinel.RedisHelloPeriodMs)
        {
            return;
        }

        _lastHello = greeting;
        _helloSentAt = monitor.Now;
        foreach (var instance in monitor.Instances)
        {
            if (instance.Link.IsUp)
            {
                instance.Link.Send(SentCommandPurpose.Discard, "PUBLISH", RedisSentinelHello.Channel, greeting);
            }
        }
        foreach (var sentinel in _sentinels.Values)
        {
            sentinel.SendHello(greeting);
        }
    }

    private string BuildHello() => new RedisSentinelHello(
        monitor.Identity.Id, _ownAddress.Announce(), monitor.CurrentEpoch, monitor.Settings.Name, monitor.CurrentAddress, monitor.ConfigEpoch).ToString();

    private void Subscribe(ReconnectingLink link)
    {
        var settings = monitor.Settings;
        foreach (var login in settings.Credentials.ToCommands())
        {
            link.Send(SentCommandPurpose.Introduction, [settings.CommandNames.Of(login[0]), .. login[1..]]);
        }

        link.Send(SentCommandPurpose.Introduction, settings.CommandNames.Of("CLIENT"), "SETNAME", monitor.Identity.ConnectionName("pubsub"));
        link.Send(SentCommandPurpose.Discard, settings.CommandNames.Of("SUBSCRIBE"), RedisSentinelHello.Channel);
    }

    /// <summary>Warns of a sentinel that watches this master but is not a voter: two separate majorities could promote two masters.</summary>
    private void WarnIfNotVoter(RedisSentinelHello greeting)
    {
        if (monitor.Voters.Includes(greeting.SenderId) || !_warnedAbout.Add(greeting.SenderId))
        {
            return;
        }

        monitor.Outbox.Add(new WriteLog(
            SentinelEventSeverity.Warning,
            $"Sentinel {greeting.SenderId} at {greeting.SenderAddress} watches '{greeting.MasterName}' too, but is not in akkakv.sentinel.voters. "
                + "It could run a failover without the voters, and leave two masters. Stop it, or add it to the voters."));
    }

    /// <summary>Warns of another sentinel with this id, from a copied data directory or configuration. The two would never discover each other.</summary>
    private void WarnIfDuplicateId(RedisSentinelHello greeting)
    {
        if (_ownAddress.WasAnnounced(greeting.SenderAddress) || !_warnedAbout.Add($"{greeting.SenderAddress}"))
        {
            return;
        }

        monitor.Outbox.Add(new WriteLog(
            SentinelEventSeverity.Warning,
            $"Another sentinel of '{greeting.MasterName}', at {greeting.SenderAddress}, has the id of this one: start one of them without its data directory, "
                + $"and without a declared id."));
    }

    private RedisSentinelConnection? Find(int number) => number == 0 ? null : _sentinels.Values.FirstOrDefault(sentinel => sentinel.Link.Number == number);

    private ReconnectingLink? FindListening(int number) => number == 0 ? null : _listening.Values.FirstOrDefault(link => link.Number == number);
}
