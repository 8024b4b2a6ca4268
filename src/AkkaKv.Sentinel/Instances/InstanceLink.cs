using AkkaKv.Protocol;
using AkkaKv.Sentinel.Detection;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Instances;

/// <summary>
/// A RESP connection to an instance, which sends PING and INFO and reconnects. It records when replies arrived; <see cref="SubjectiveDownDetector"/> decides
/// whether the instance is down.
/// </summary>
/// <remarks>
/// An unanswered PING keeps its timestamp across reconnections, so a process that accepts connections but never answers (stopped, hung, half-open) counts as
/// silent. After half of down-after the connection is replaced, because the connection may be broken rather than the instance.
/// </remarks>
internal sealed class InstanceLink
{
    /// <summary>
    /// How long a node may report its cluster id as pending. A node of this cluster learns the id within a second of its start; a slower node belongs to
    /// another cluster, or is cut off.
    /// </summary>
    private const long PendingMaxMs = 5_000;

    private readonly MasterMonitorState _monitor;
    private LinkState _state = LinkState.Closed;
    private long _stateSince;
    private long _connectAt;
    private int _failedAttempts;
    private bool _wasUp;
    private long _busyNoticeAt = long.MinValue;
    private long _infoWantedAt = long.MaxValue;
    private string _lastError = "";
    private string _sentClusterId = "";
    private long? _unmatchedSince;
    private string? _matchedId;
    private bool _isForeign;
    private readonly Queue<long> _infoAsked = new();
    private readonly Queue<long> _pingsAsked = new();

    public InstanceLink(MasterMonitorState monitor, HostPort address)
    {
        _monitor = monitor;
        Address = address;
        CreatedAt = monitor.Now;
        PingPendingSince = monitor.Now;
        _connectAt = monitor.Now;
    }

    private enum LinkState
    {
        Closed,
        Connecting,
        Up,
    }

    public HostPort Address { get; }

    /// <summary>The number that identifies the current connection to the instance; 0 when there is no connection.</summary>
    public int Number { get; private set; }

    public bool IsUp => _state == LinkState.Up;

    /// <summary>The last PING was answered with BUSY: a script blocks the instance.</summary>
    public bool IsInScript => !IsRefusedAfterLoss && _lastError.StartsWith("BUSY", StringComparison.Ordinal);

    /// <summary>The instance answers NOAUTH: the password is wrong or missing. Redis Sentinel shows such an instance as disconnected.</summary>
    public bool IsLoginRefused => _lastError.StartsWith("NOAUTH", StringComparison.Ordinal);

    /// <summary>When the present connection was established; meaningful while <see cref="IsUp"/>.</summary>
    public long UpSince => _stateSince;

    public long CreatedAt { get; }

    /// <summary>
    /// Whether the instance's last INFO showed this sentinel's current cluster id, in which case the instance accepts this sentinel's commands.
    /// </summary>
    public bool SharesClusterId => _matchedId == _monitor.Identity.ClusterId;

    /// <summary>When the oldest unanswered PING was due or sent; null if the last one got a valid reply.</summary>
    public long? PingPendingSince { get; private set; }

    /// <summary>Since when the instance has sent neither a reply nor a busy notice; null if the last PING got a valid reply.</summary>
    public long? SilentSince => (PingPendingSince ?? (IsUp ? null : LastOkReplyAt)) is { } since ? Math.Max(since, _busyNoticeAt) : null;

    /// <summary>Whether the instance has been silent for longer than the timeout of <see cref="AdaptiveDownTimeout"/>.</summary>
    public bool IsSilent => SilentSince is { } since && _monitor.Now - since > _monitor.DownTimeout.LimitMs;

    public long? LastPingSentAt { get; private set; }

    public long? LastOkReplyAt { get; private set; }

    public long? LastReplyAt { get; private set; }

    public long? InfoRequestedAt { get; private set; }

    /// <summary>When the most recently answered INFO was sent.</summary>
    public long? InfoAnswerAskedAt { get; private set; }

    public int PendingCommands { get; private set; }

    /// <summary>
    /// Whether an established connection to the instance broke and reconnecting was refused, which means that no process listens at its address any more.
    /// </summary>
    public bool IsRefusedAfterLoss { get; private set; }

    /// <summary>When the last refused connection attempt started. A process that listened before then is gone, but a new one may have started since.</summary>
    public long RefusedAttemptAt { get; private set; } = long.MinValue;

    /// <summary>Connects, reconnects, and sends PING and INFO when due. <paramref name="infoPeriodMs"/> is the maximum age of INFO.</summary>
    public void Maintain(long infoPeriodMs)
    {
        var now = _monitor.Now;
        switch (_state)
        {
            case LinkState.Closed when now >= _connectAt:
                Number = _monitor.NextLinkNumber();
                Enter(LinkState.Connecting);
                _monitor.Outbox.Add(new OpenLink(Number, Address));
                return;
            case LinkState.Connecting when now - _stateSince >= ConnectTimeoutMs:
                _monitor.Outbox.Add(new CloseLink(Number));
                Failed(LinkFailure.Unreachable);
                return;
            case LinkState.Up when IsHalfOpen(now):
                ReportLoss(_lastError.Length > 0 ? $"it answers PING with {_lastError}" : $"it has not answered for {now - SilentSince} ms");
                _monitor.Outbox.Add(new CloseLink(Number));
                Drop();
                _connectAt = now;
                Maintain(infoPeriodMs);
                return;
            case LinkState.Up:
                if (_sentClusterId != _monitor.Identity.ClusterId)
                {
                    SendClientName();
                    RequestInfoSoon();
                }
                if (now >= PingDueAt)
                {
                    Ping();
                }

                if (now >= InfoDueAt(infoPeriodMs))
                {
                    RequestInfo();
                }

                return;
        }
    }

    /// <summary>When <see cref="Maintain"/> has something to do next.</summary>
    public long NextDeadline(long infoPeriodMs) => _state switch
    {
        LinkState.Closed => _connectAt,
        LinkState.Connecting => _stateSince + ConnectTimeoutMs,
        _ => Math.Min(Math.Min(PingDueAt, InfoDueAt(infoPeriodMs)), HalfOpenAt),
    };

    public void Opened()
    {
        Enter(LinkState.Up);
        _failedAttempts = 0;
        _wasUp = true;
        foreach (var login in _monitor.Settings.Credentials.ToCommands())
        {
            Send(SentCommandPurpose.Introduction, login);
        }

        SendClientName();
        Ping();
        RequestInfo();
    }

    /// <summary>
    /// Checks the cluster id from an INFO reply, and returns whether the node belongs to this cluster. While a node of another cluster has the address, the
    /// instance counts as silent, and no command that could change that node is sent.
    /// </summary>
    public bool Identify(string clusterId)
    {
        var own = _monitor.Identity.ClusterId;
        _unmatchedSince = ClusterIds.Match(own, clusterId) ? null : _unmatchedSince ?? _monitor.Now;
        var isForeign = ClusterIds.Conflict(own, clusterId) || (ClusterIds.IsId(own) && _monitor.Now - _unmatchedSince >= PendingMaxMs);
        if (isForeign && !_isForeign)
        {
            PingPendingSince ??= _monitor.Now;
            _monitor.Outbox.Add(new WriteLog(
                SentinelEventSeverity.Warning,
                $"The node at {Address} has the cluster id '{clusterId}' and this sentinel '{own}': it counts as down and is not reconfigured. "
                + (clusterId == ClusterIds.Pending
                    ? "It is new, has lost its files or is changing its shard. If this lasts, check its cluster.seeds and cluster.secret"
                    : "To move a node to this cluster on purpose, stop it and remove cluster.json from its directory; "
                        + "its data may then be replaced by this cluster's")));
        }

        _isForeign = isForeign;
        _matchedId = _unmatchedSince is null ? own : null;
        return _unmatchedSince is null;
    }

    public void Failed(LinkFailure reason)
    {
        ReportLoss("the connection was closed or has broken");
        var wasUp = _state == LinkState.Up;
        if (reason == LinkFailure.Refused && _wasUp)
        {
            (IsRefusedAfterLoss, RefusedAttemptAt) = (true, _stateSince);
        }

        Drop();
        // Reconnect at once when an established connection breaks, because the result of the reconnect shows whether the instance's process has died or its
        // whole host is restarting.
        _failedAttempts = wasUp ? 0 : _failedAttempts + 1;
        var pause = wasUp ? 0 : Math.Min(25L << Math.Min(_failedAttempts, 10), ReconnectPauseMaxMs);
        _connectAt = _monitor.Now + pause;
    }

    /// <summary>Records that the monitored instance's process is known to have exited, and treats that like a refused reconnection.</summary>
    public void ProcessEnded()
    {
        IsRefusedAfterLoss = true;
        _connectAt = _monitor.Now + ReconnectPauseMaxMs;
    }

    public void Ping()
    {
        LastPingSentAt = _monitor.Now;
        PingPendingSince ??= _monitor.Now;
        _pingsAsked.Enqueue(_monitor.Now);
        Send(SentCommandPurpose.Ping, "PING");
    }

    public void RequestInfo()
    {
        InfoRequestedAt = _monitor.Now;
        _infoWantedAt = long.MaxValue;
        _infoAsked.Enqueue(_monitor.Now);
        Send(SentCommandPurpose.Info, "INFO");
    }

    /// <summary>Sends INFO to the instance unless a reply is already on its way.</summary>
    public void RequestInfoSoon()
    {
        if (IsUp && _infoAsked.Count == 0)
        {
            RequestInfo();
        }
    }

    /// <summary>Schedules an INFO request for the given time, unless INFO is requested earlier.</summary>
    public void RequestInfoBy(long time) => _infoWantedAt = Math.Min(_infoWantedAt, time);

    public void Send(SentCommandPurpose tag, params string[] arguments)
    {
        if (_isForeign && tag is not (SentCommandPurpose.Introduction or SentCommandPurpose.Ping or SentCommandPurpose.Info))
        {
            return;
        }

        PendingCommands++;
        arguments[0] = _monitor.Settings.CommandNames.Of(arguments[0]);
        _monitor.Outbox.Add(new SendCommand(Number, tag, arguments));
    }

    /// <summary>Records a reply; for PING, decides whether it is a sign of life.</summary>
    public void Answered(ReplyArrived reply)
    {
        PendingCommands = Math.Max(0, PendingCommands - 1);
        if (reply.Tag == SentCommandPurpose.Info && _infoAsked.TryDequeue(out var asked))
        {
            InfoAnswerAskedAt = asked;
        }

        if (reply.Tag != SentCommandPurpose.Ping)
        {
            return;
        }

        var roundTripMs = _pingsAsked.TryDequeue(out var sentAt) ? _monitor.Now - sentAt : 0;
        LastReplyAt = _monitor.Now;
        _lastError = reply.Kind == InstanceReplyKind.Error && !IsSignOfLife(reply) ? reply.Text : "";
        if (_isForeign || !IsSignOfLife(reply))
        {
            return;
        }

        // If all replies are equally late, they arrive without a gap, and only their round trip shows the delay. A busy instance has explained its own.
        _monitor.DownTimeout.RecordDelay(_busyNoticeAt < sentAt ? roundTripMs : 0);
        RecordReplyDelay();
        LastOkReplyAt = _monitor.Now;
        PingPendingSince = null;
        IsRefusedAfterLoss = false;
    }

    /// <summary>Records a busy notice: the instance is alive, but too busy to answer PING.</summary>
    public void OnBusyNotice()
    {
        // Being busy excuses a missing reply, but not a failing disk.
        if (_lastError.StartsWith("MISCONF", StringComparison.Ordinal))
        {
            return;
        }

        // Use the busy notice's delay as a sample for the adaptive down timeout. A master that is busy most of the time answers few PINGs, so only its busy
        // notices show how overloaded its machine is.
        RecordReplyDelay();
        _busyNoticeAt = _monitor.Now;
    }

    public void Close()
    {
        if (_state == LinkState.Closed)
        {
            return;
        }

        _monitor.Outbox.Add(new CloseLink(Number));
        Drop();
    }

    /// <summary>Whether a reply to PING shows that the instance is alive. Besides PONG, the errors LOADING and MASTERDOWN count.</summary>
    private static bool IsSignOfLife(ReplyArrived reply) => reply.Kind switch
    {
        InstanceReplyKind.Status or InstanceReplyKind.Error => reply.Text.StartsWith("PONG", StringComparison.Ordinal)
            || reply.Text.StartsWith("LOADING", StringComparison.Ordinal)
            || reply.Text.StartsWith("MASTERDOWN", StringComparison.Ordinal),
        _ => false,
    };

    private long PingPeriodMs => _monitor.PingPeriodMs;

    private long ConnectTimeoutMs => Math.Clamp(_monitor.DownTimeout.LimitMs / 2, 50, _monitor.Timings.ConnectTimeoutMs) + _monitor.Timings.HandshakeMs;

    private long ReconnectPauseMaxMs => Math.Clamp(_monitor.Settings.DownAfterMs / 4, 50, _monitor.Timings.ReconnectPauseMaxMs);

    // When the next PING is due. As in Redis, the sentinel waits a full ping period even if the last PING is unanswered.
    private long PingDueAt => _monitor.NextPeriodicAt(LastPingSentAt ?? _stateSince, PingPeriodMs);

    private long InfoDueAt(long infoPeriodMs) => _infoAsked.Count > 0 && InfoRequestedAt is { } asked
        ? asked + Math.Max(infoPeriodMs, _monitor.Timings.PingPeriodMs)
        : Math.Min(_infoWantedAt, (InfoRequestedAt ?? _stateSince) + (_unmatchedSince is null ? infoPeriodMs : Math.Min(infoPeriodMs, PingPeriodMs)));

    private long HalfOpenAt => PingPendingSince is not null && SilentSince is { } since
        ? Math.Max(since, _stateSince + _monitor.Timings.HandshakeMs) + Math.Max(1, _monitor.DownTimeout.LimitMs / 2) + 1
        : long.MaxValue;

    /// <summary>
    /// Records how long the instance was silent before this reply, as a sample for the adaptive down timeout. A silence during which the instance's process was
    /// not running is not recorded.
    /// </summary>
    private void RecordReplyDelay()
    {
        if (LastOkReplyAt is not null && !IsRefusedAfterLoss && SilentSince is { } since)
        {
            _monitor.DownTimeout.RecordDelay(_monitor.Now - since);
        }
    }

    private bool IsHalfOpen(long now) => now >= HalfOpenAt;

    /// <summary>Leaves out a connection that has never worked, so that one outage is reported once.</summary>
    private void ReportLoss(string cause)
    {
        if (IsUp && LastOkReplyAt >= _stateSince)
        {
            _monitor.Outbox.Add(new ReportLostLink(Address, cause));
        }
    }

    private void SendClientName()
    {
        _sentClusterId = _monitor.Identity.ClusterId;
        Send(SentCommandPurpose.Introduction, "CLIENT", "SETNAME", _monitor.Identity.CommandConnectionName);
    }

    private void Drop()
    {
        Enter(LinkState.Closed);
        Number = 0;
        PendingCommands = 0;
        _infoAsked.Clear();
        _pingsAsked.Clear();
    }

    private void Enter(LinkState state)
    {
        _state = state;
        _stateSince = _monitor.Now;
    }
}
