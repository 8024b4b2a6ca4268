using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Peers;

/// <summary>The connection to one Redis Sentinel, which carries PINGs, hellos, down queries and vote requests.</summary>
internal sealed class RedisSentinelConnection(MasterMonitorState monitor, string id, HostPort address)
{
    /// <summary>
    /// The epoch of each unanswered request to the Redis Sentinel, in order. It is 0 if the request only asks whether the master is down, and asks for no vote.
    /// </summary>
    private readonly Queue<long> _asked = new();
    private long _pingedAt;
    private long _askedAt;
    private long _askedEpoch;

    public string Id { get; } = id;

    public ReconnectingLink Link { get; } = new(monitor, address);

    public bool SeesMasterDown { get; private set; }

    /// <summary>When the Redis Sentinel last answered whether it sees the master down; null before the first answer.</summary>
    public long? DownReplyAt { get; private set; }

    public long NextDeadline => Link.IsUp ? Math.Min(_pingedAt + PingPeriodMs, AskDueAt) : Link.NextDeadline;

    /// <summary>The interval between PINGs: short enough that silence is noticed within down-after.</summary>
    private long PingPeriodMs => Math.Clamp(monitor.Settings.DownAfterMs / 4, 20, monitor.Timings.PingPeriodMs);

    private long AskDueAt => monitor.Master.IsDown || _askedEpoch != 0 ? _askedAt + AskPeriodMs : long.MaxValue;

    private long AskPeriodMs => _askedEpoch != 0 ? monitor.Timings.VoteRequestPeriodMs : monitor.Timings.AskPeriodMs;

    public void Opened()
    {
        Link.Opened();
        _asked.Clear();
        foreach (var login in monitor.Identity.Credentials.ToCommands())
        {
            Link.Send(SentCommandPurpose.Introduction, login);
        }

        Link.Send(SentCommandPurpose.Introduction, "CLIENT", "SETNAME", monitor.Identity.ConnectionName("cmd"));
        Ping();
    }

    /// <summary>
    /// Sends the PINGs and queries that are due. <paramref name="candidacy"/> is the epoch in which this sentinel asks for votes; 0 for none.
    /// </summary>
    public void Maintain(long candidacy)
    {
        Link.Maintain();
        if (!Link.IsUp)
        {
            return;
        }

        if (monitor.Now - Link.HeardAt > Math.Max(monitor.Settings.DownAfterMs, 4 * PingPeriodMs))
        {
            Link.Close();
            return;
        }
        if (monitor.Now - _pingedAt >= PingPeriodMs)
        {
            Ping();
        }

        var isNewCandidacy = candidacy != 0 && candidacy != _askedEpoch;
        var isNewlyDown = monitor.Master.IsDown && _askedAt < monitor.Master.DownSince;
        _askedEpoch = candidacy;
        if (isNewCandidacy || isNewlyDown || monitor.Now >= AskDueAt)
        {
            Ask();
        }
    }

    /// <summary>
    /// Records a Redis Sentinel's answer to IS-MASTER-DOWN-BY-ADDR. Returns the epoch in which the request asked for a vote, or 0 if it only asked whether the
    /// master is down.
    /// </summary>
    public long Answered(MasterDownReplyArrived opinion)
    {
        Link.Heard();
        SeesMasterDown = opinion.IsDown;
        DownReplyAt = monitor.Now;
        return _asked.TryDequeue(out var epoch) ? epoch : 0;
    }

    public void SendHello(string greeting)
    {
        if (Link.IsUp)
        {
            Link.Send(SentCommandPurpose.Discard, "PUBLISH", RedisSentinelHello.Channel, greeting);
        }
    }

    private void Ping()
    {
        _pingedAt = monitor.Now;
        Link.Send(SentCommandPurpose.Ping, "PING");
    }

    private void Ask()
    {
        _askedAt = monitor.Now;
        _asked.Enqueue(_askedEpoch);
        var master = monitor.Master.Address;
        Link.Send(
            SentCommandPurpose.Opinion,
            "SENTINEL",
            "is-master-down-by-addr",
            master.Host,
            Text(master.Port),
            Text(_askedEpoch != 0 ? _askedEpoch : monitor.CurrentEpoch),
            _askedEpoch != 0 ? monitor.Identity.Id : "*");
    }

    private static string Text(long number) => number.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
