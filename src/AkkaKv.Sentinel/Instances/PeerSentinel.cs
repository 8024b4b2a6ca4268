using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Instances;

/// <summary>Another sentinel that watches the same master. Its state is known from the messages that it sends.</summary>
internal sealed class PeerSentinel
{
    /// <summary>The interval between a Redis Sentinel's hellos, in milliseconds. Redis has no setting for it.</summary>
    public const long RedisHelloPeriodMs = 2_000;

    private readonly MasterMonitorState _monitor;

    public PeerSentinel(MasterMonitorState monitor, string id, HostPort address)
    {
        _monitor = monitor;
        Id = id;
        Address = address;
        HeardAt = monitor.Now;
    }

    public string Id { get; }

    public HostPort Address { get; set; }

    /// <summary>When the peer sentinel's last message of any kind arrived.</summary>
    public long HeardAt { get; set; }

    /// <summary>The peer sentinel's last hello; null before the first.</summary>
    public SentinelHello? Hello { get; set; }

    public long HelloAt { get; set; }

    /// <summary>When the first hello arrived after the peer's last long silence; null if there has been none.</summary>
    public long? ReturnedAt { get; set; }

    /// <summary>
    /// When this sentinel heard that the peer sentinel is a candidate for failover leader; null if the peer is no candidate or has withdrawn.
    /// </summary>
    public long? CandidacyHeardAt { get; set; }

    /// <summary>The candidate that the peer last reported voting for.</summary>
    public string Leader { get; set; } = "";

    public long LeaderEpoch { get; set; }

    public bool IsDown { get; private set; }

    public long DownSince { get; private set; }

    /// <summary>The peer is a Redis Sentinel and is reached over RESP.</summary>
    public bool IsRedisSentinel => _monitor.Voters.IsRedisSentinel(Id);

    /// <summary>The interval between the peer's hellos when nothing changes.</summary>
    public long HelloPeriodMs => IsRedisSentinel ? RedisHelloPeriodMs : _monitor.HelloPeriodMs;

    public bool IsVoter => _monitor.Voters.Includes(Id);

    public string Details
    {
        get
        {
            var master = _monitor.Master.ShownAddress;
            return $"sentinel {Id} {Address.Host} {Address.Port} @ {_monitor.Settings.Name} {master.Host} {master.Port}";
        }
    }

    /// <summary>Whether the peer has recently reported the master down. The report expires unless it is repeated.</summary>
    public bool SeesMasterDown => Hello is { MasterDown: true } hello
        && hello.MasterAddress == _monitor.Master.Address
        && _monitor.Now - HelloAt <= 5 * _monitor.Timings.AskPeriodMs;

    public void MarkDown()
    {
        IsDown = true;
        DownSince = _monitor.Now;
        _monitor.Event(SentinelEventSeverity.Warning, "+sdown", Details);
    }

    public void MarkUp()
    {
        IsDown = false;
        _monitor.Event(SentinelEventSeverity.Warning, "-sdown", Details);
    }
}
