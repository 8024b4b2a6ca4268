using System.Globalization;
using System.Text;

namespace AkkaKv.Replication;

/// <summary>
/// The replica's side of the link to its master: gets the position to resync from, connects, sends the handshake and PSYNC, receives a
/// snapshot if needed, then passes the stream to the host and confirms the applied offset. After any failure it begins again.
/// <code>
///   Stopped ─Start─► Waiting ─► Connecting ─► AwaitsPong ─► AwaitsAnswers ─► AwaitsSync ──+CONTINUE──────────────► Streaming
///                       ▲                                                        │                                    ▲
///                       │                                                        └─+FULLRESYNC─► AwaitsSnapshot ─► ReceivesSnapshot ─► Loading
///                       └───────────────────────── any failure, from any of these
/// </code>
/// </summary>
/// <remarks>All <c>now</c> arguments of this class are times in milliseconds on a monotonic clock.</remarks>
public sealed class UpstreamLink(UpstreamSettings settings)
{
    private const long KeepAliveMs = 1_000;

    private static readonly ReadOnlyMemory<byte> NewLine = "\n"u8.ToArray();

    private readonly LineReader _lines = new();
    private readonly ReconnectBackoff _backoff = new(settings.RetryMinMs);
    private UpstreamHandshake _handshake = new(settings);

    private bool _asksFailover = settings.Takeover != TakeoverRequest.None;
    private bool _failoverOutcomeUnknown;
    private bool _sawUnsupportedData;
    private bool _awaitsChallenge;
    private UpstreamLinkInput.ReplicationPositionReported? _position;
    private SnapshotEndDetector? _payload;
    private long _attemptAt;
    private long _streamsSince;
    private long _ioAt;
    private long _lastSentAt;
    private long _appliedOffset;
    private long? _downSince;

    /// <summary>The link's settings. A new address or handshake option applies from the next attempt; timeouts and intervals apply at once.</summary>
    public UpstreamSettings Settings { get; set; } = settings;

    /// <summary>Answers a challenge on the current connection with a request, or with null. It is null if this node has no cluster secret.</summary>
    public Func<string, string[]?>? AnswerChallenge { get; set; }

    public UpstreamState State { get; private set; }

    /// <summary>
    /// Whether the replica sends REPLCONF ACK as soon as it has applied new commands, because the master's clients are waiting for that confirmation.
    /// </summary>
    public bool ConfirmsAtOnce { get; set; }

    /// <summary>
    /// The highest replication offset that the replica may confirm to its master. Writes beyond this offset could still be lost on the replica.
    /// </summary>
    public long ConfirmableOffset { get; set; } = long.MaxValue;

    /// <summary>
    /// The replication offset up to which the replica has fsynced its append-only file, sent to the master with every REPLCONF ACK; null without an append-only
    /// file.
    /// </summary>
    public long? FsyncedOffset { get; set; }

    /// <summary>Whether a disk error would make the replica refuse writes as a master. Sent with every REPLCONF ACK, so that FAILOVER avoids it.</summary>
    public bool CannotWrite { get; set; }

    /// <summary>The last argument of a REPLCONF ACK that reports <see cref="CannotWrite"/>.</summary>
    public static ReadOnlySpan<byte> CannotWriteFlag => "cannot-write"u8;

    /// <summary>The latest time at which the host must call <see cref="Step"/> with a <see cref="UpstreamLinkInput.UpstreamTimerTick"/>.</summary>
    public long NextDeadline => State switch
    {
        UpstreamState.Stopped => long.MaxValue,
        UpstreamState.Waiting => _position is null ? long.MaxValue : _attemptAt,
        UpstreamState.Streaming => Math.Min(_ioAt + Settings.TimeoutMs, _lastSentAt + Settings.AckPeriodMs),
        UpstreamState.ReceivesSnapshot or UpstreamState.Loading => Math.Min(_ioAt + Settings.TimeoutMs, _lastSentAt + KeepAliveMs),
        _ => _ioAt + Settings.TimeoutMs,
    };

    public void Step(long now, UpstreamLinkInput input, List<UpstreamLinkEffect> outbox)
    {
        switch (input)
        {
            case UpstreamLinkInput.StartReplicating when State == UpstreamState.Stopped:
                _attemptAt = now;
                Wait(outbox);
                break;
            case UpstreamLinkInput.StopReplicating:
                Disconnect("The link to the master is closed: this node stops following it", now, outbox);
                State = UpstreamState.Stopped;
                break;
            case UpstreamLinkInput.ReplicationPositionReported position when State == UpstreamState.Waiting:
                _position = position;
                _appliedOffset = position.Offset;
                Connect(now, outbox);
                break;
            case UpstreamLinkInput.ConnectedToMaster when State == UpstreamState.Connecting:
                _ioAt = now;
                (State, _awaitsChallenge) = (UpstreamState.AwaitsPong, false);
                Send(now, UpstreamHandshake.Greeting(asksChallenge: AnswerChallenge is not null), outbox);
                break;
            case UpstreamLinkInput.DisconnectedFromMaster lost when IsConnected:
                Fail(now, lost.Reason, outbox);
                break;
            case UpstreamLinkInput.SnapshotLoadCompleted when State == UpstreamState.Loading:
                outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage("MASTER <-> REPLICA sync: Finished with success"));
                Stream(now, outbox);
                break;
            case UpstreamLinkInput.SnapshotLoadFailed { IsUnsupported: true } failed when State is UpstreamState.Loading or UpstreamState.ReceivesSnapshot:
                BackOff(now, failed.Reason, outbox);
                break;
            case UpstreamLinkInput.SnapshotLoadFailed failed when State is UpstreamState.Loading or UpstreamState.ReceivesSnapshot:
                Fail(now, failed.Reason, outbox);
                break;
            case UpstreamLinkInput.OffsetApplied applied:
                var isNews = applied.Offset > _appliedOffset;
                _appliedOffset = Math.Max(_appliedOffset, applied.Offset);
                if (isNews && ConfirmsAtOnce && State == UpstreamState.Streaming)
                {
                    Send(now, _handshake.Ack(Math.Min(_appliedOffset, ConfirmableOffset), FsyncedOffset, CannotWrite), outbox);
                }

                break;
            case UpstreamLinkInput.AckRequested requested when State == UpstreamState.Streaming:
                _appliedOffset = Math.Max(_appliedOffset, requested.Offset);
                Send(now, _handshake.Ack(Math.Min(_appliedOffset, ConfirmableOffset), FsyncedOffset, CannotWrite), outbox);
                break;
            case UpstreamLinkInput.ReconnectNow when State is UpstreamState.Connecting or UpstreamState.AwaitsPong or UpstreamState.AwaitsAnswers:
                Disconnect("Reconnecting to the master, because the settings have changed", now, outbox);
                _attemptAt = now;
                Wait(outbox);
                break;
            case UpstreamLinkInput.ReconnectNow when State == UpstreamState.Waiting:
            case UpstreamLinkInput.CancelReconnectBackoff when State == UpstreamState.Waiting && _sawUnsupportedData:
                _attemptAt = now;
                Connect(now, outbox);
                break;
            case UpstreamLinkInput.UpstreamTimerTick:
                CheckTimers(now, outbox);
                break;
        }
    }

    /// <summary>
    /// Consumes bytes received from the master and returns their count. A result of 0 in the state <see cref="UpstreamState.Streaming"/> means that the bytes
    /// are commands for the caller to execute. If bytes are left over, the caller must perform the effects and then pass those bytes again. In the state
    /// <see cref="UpstreamState.Loading"/>, it must first report the result of the snapshot load.
    /// </summary>
    public int Receive(long now, ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        if (!IsConnected)
        {
            return bytes.Length;
        }

        _ioAt = now;
        switch (State)
        {
            case UpstreamState.Streaming or UpstreamState.Loading:
                return 0;
            case UpstreamState.ReceivesSnapshot:
                return ReceiveSnapshot(bytes, outbox);
        }

        var used = _lines.Take(bytes.Span, out var line);
        if (used < 0)
        {
            Fail(now, "the master's answer is too long", outbox);
            return bytes.Length;
        }

        if (line is not null)
        {
            Answer(now, line, outbox);
        }

        return used;
    }

    /// <summary>The state of the link to the master, as INFO shows it.</summary>
    public MasterLinkStatus View() => new(
        Settings.Host,
        Settings.Port,
        State,
        IsConnected && State != UpstreamState.Connecting ? _ioAt : null,
        _downSince,
        State.IsSyncing() ? new SyncProgress(_payload?.Length ?? 0, _payload?.Read ?? 0) : null);

    private bool IsConnected => State is not (UpstreamState.Stopped or UpstreamState.Waiting);

    private void Answer(long now, string line, List<UpstreamLinkEffect> outbox)
    {
        switch (State)
        {
            case UpstreamState.AwaitsPong when _awaitsChallenge:
                // The challenge follows a line with its length. Other servers send one line with an error.
                if (!line.StartsWith('$'))
                {
                    Introduce(now, AnswerChallenge!(line), outbox);
                }

                break;
            case UpstreamState.AwaitsPong:
                if (UpstreamHandshake.RefusesPing(line) is { } refusal)
                {
                    Fail(now, refusal, outbox);
                    return;
                }

                _awaitsChallenge = AnswerChallenge is not null;
                if (!_awaitsChallenge)
                {
                    Introduce(now, proof: null, outbox);
                }

                break;
            case UpstreamState.AwaitsAnswers:
                if (_handshake.Answer(line) is { } error)
                {
                    Fail(now, error, outbox);
                    return;
                }

                if (!_handshake.IsComplete)
                {
                    return;
                }

                State = UpstreamState.AwaitsSync;
                AskSync(now, outbox);
                break;
            case UpstreamState.AwaitsSync:
                // Ignore empty lines, which the master sends as keepalives while it prepares its answer to PSYNC.
                if (line.Length > 0)
                {
                    AnswerSync(now, line, outbox);
                }

                break;
            case UpstreamState.AwaitsSnapshot:
                if (line.Length > 0)
                {
                    BeginSnapshot(now, line, outbox);
                }

                break;
            default:
                throw new InvalidOperationException($"a line in state {State}");
        }
    }

    private void Introduce(long now, string[]? proof, List<UpstreamLinkEffect> outbox)
    {
        State = UpstreamState.AwaitsAnswers;
        Send(now, _handshake.BuildRequests(_position!.Member, proof), outbox);
    }

    private void AskSync(long now, List<UpstreamLinkEffect> outbox)
    {
        var (id, offset) = (_position!.Id, _position.Offset);
        outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage(id.IsNone
            ? "Partial resynchronization not possible (no cached master)"
            : $"Trying a partial resynchronization (request {id}:{offset + 1})."));
        Send(now, UpstreamHandshake.Psync(id, offset, _asksFailover), outbox);
    }

    private void AnswerSync(long now, string line, List<UpstreamLinkEffect> outbox)
    {
        if (_asksFailover)
        {
            AnswerFailover(line, outbox);
        }

        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words is ["+FULLRESYNC", var full, var text] && TryId(full, out var id)
            && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
        {
            _backoff.BeginFullSync();
            if (FullSyncOverwriteRules.Refusal(_position!.Member, new EpochAndOffset(_handshake.MasterEpoch, offset)) is { } refusal)
            {
                outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage(refusal, IsWarning: true));
                Fail(now, "The link to the master is closed, and this node keeps its data", outbox);
                return;
            }

            outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage($"Full resync from master: {id}:{offset}"));
            outbox.Add(new UpstreamLinkEffect.BeginSnapshotLoad(id, offset) { MasterEpoch = _handshake.MasterEpoch });
            _appliedOffset = offset;
            _payload = null;
            State = UpstreamState.AwaitsSnapshot;
        }
        else if (words is ["+CONTINUE"] && !_position!.Id.IsNone)
        {
            Continue(now, ReplicationId.None, outbox);
        }
        else if (words is ["+CONTINUE", var continued] && TryId(continued, out id) && !_position!.Id.IsNone)
        {
            Continue(now, id, outbox);
        }
        else
        {
            // -NOMASTERLINK and -LOADING are temporary, and any other error may be too, so retry.
            var isEarly = line.AsSpan(1).SequenceEqual(QuorumLeadership.NotReadyError);
            var reason = isEarly
                ? "The master cannot serve this replica until it has verified that it has every acknowledged write. Trying again"
                : $"Unexpected reply to PSYNC from master: {line}";
            Fail(now, reason, outbox, isEarly);
        }
    }

    /// <summary>
    /// Handles the reply to PSYNC FAILOVER. If an earlier reply was lost, the promoted replica refuses the repeated request because it is already a master, so
    /// that error counts as success. Aborting the failover, as Redis does, would leave two masters.
    /// </summary>
    private void AnswerFailover(string line, List<UpstreamLinkEffect> outbox)
    {
        var accepted = line.StartsWith("+FULLRESYNC", StringComparison.Ordinal) || line.StartsWith("+CONTINUE", StringComparison.Ordinal)
            || (_failoverOutcomeUnknown && line.StartsWith("-ERR PSYNC FAILOVER can't be sent to a master", StringComparison.Ordinal));
        _asksFailover = false;
        outbox.Add(new UpstreamLinkEffect.FailoverTargetReplied(accepted));
    }

    private void Continue(long now, ReplicationId id, List<UpstreamLinkEffect> outbox)
    {
        outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage("Successful partial resynchronization with master."));
        outbox.Add(new UpstreamLinkEffect.ResumePartialResync(id));
        _backoff.Continue();
        Stream(now, outbox);
    }

    private void BeginSnapshot(long now, string line, List<UpstreamLinkEffect> outbox)
    {
        if (line.StartsWith("$EOF:", StringComparison.Ordinal) && line.Length == 5 + SnapshotEndDetector.MarkLength)
        {
            _payload = SnapshotEndDetector.UntilMark(Encoding.Latin1.GetBytes(line[5..]));
        }
        else if (line[0] == '$' && long.TryParse(line.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            _payload = SnapshotEndDetector.OfLength(length);
        }
        else
        {
            Fail(now, $"MASTER aborted replication with an error: {line}", outbox);
            return;
        }

        outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage(_payload.Length is { } known
            ? $"MASTER <-> REPLICA sync: receiving {known} bytes from master"
            : "MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF"));
        _lastSentAt = now;
        State = UpstreamState.ReceivesSnapshot;
        if (_payload.IsComplete)
        {
            EndSnapshot(outbox);
        }
    }

    private int ReceiveSnapshot(ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        var used = _payload!.Take(bytes, outbox);
        if (_payload.IsComplete)
        {
            EndSnapshot(outbox);
        }

        return used;
    }

    private void EndSnapshot(List<UpstreamLinkEffect> outbox)
    {
        State = UpstreamState.Loading;
        outbox.Add(UpstreamLinkEffect.FinishSnapshotLoad.Instance);
    }

    private void Stream(long now, List<UpstreamLinkEffect> outbox)
    {
        State = UpstreamState.Streaming;
        _ioAt = _streamsSince = now;
        _downSince = null;
        _sawUnsupportedData = false;
        _backoff.BeginStream(Settings);
        outbox.Add(UpstreamLinkEffect.LinkUp.Instance);

        // Send REPLCONF ACK at once: after a diskless snapshot transfer, the master sends no commands until it gets one.
        Send(now, _handshake.Ack(Math.Min(_appliedOffset, ConfirmableOffset), FsyncedOffset, CannotWrite), outbox);
    }

    private void CheckTimers(long now, List<UpstreamLinkEffect> outbox)
    {
        if (State == UpstreamState.Waiting)
        {
            Connect(now, outbox);
            return;
        }

        if (!IsConnected)
        {
            return;
        }

        if (now - _ioAt >= Settings.TimeoutMs)
        {
            Fail(now, State == UpstreamState.Streaming ? "MASTER timeout: no data nor PING received..." : $"timeout in state {State}", outbox);
            return;
        }

        if (State == UpstreamState.Streaming && now - _lastSentAt >= Settings.AckPeriodMs)
        {
            Send(now, _handshake.Ack(Math.Min(_appliedOffset, ConfirmableOffset), FsyncedOffset, CannotWrite), outbox);
        }
        else if (State is UpstreamState.ReceivesSnapshot or UpstreamState.Loading && now - _lastSentAt >= KeepAliveMs)
        {
            Send(now, NewLine, outbox);
        }
    }

    private void Connect(long now, List<UpstreamLinkEffect> outbox)
    {
        if (_position is null || now < _attemptAt)
        {
            return;
        }

        outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage($"Connecting to MASTER {Settings.Host}:{Settings.Port}"));
        outbox.Add(new UpstreamLinkEffect.ConnectToMaster(Settings.Host, Settings.Port));
        _ioAt = now;
        _handshake = new UpstreamHandshake(Settings);
        _lines.Clear();
        State = UpstreamState.Connecting;
    }

    private void Fail(long now, string reason, List<UpstreamLinkEffect> outbox, bool isEarly = false)
    {
        Disconnect(reason, now, outbox);
        _attemptAt = now + (isEarly ? _backoff.NextFastRetry(Settings) : _backoff.Next(Settings));
        Wait(outbox);
    }

    /// <summary>
    /// Closes the replication link after a snapshot that cannot be loaded, and waits minutes before reconnecting, because each attempt makes the master take a
    /// new snapshot.
    /// </summary>
    private void BackOff(long now, string reason, List<UpstreamLinkEffect> outbox)
    {
        if (!_sawUnsupportedData)
        {
            outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage(
                $"The master's data cannot be loaded ({reason}). This node keeps its own data and tries again every few minutes. "
                    + $"Delete such keys on the master, then repeat REPLICAOF to try at once",
                IsWarning: true));
        }

        _sawUnsupportedData = true;
        Disconnect("The link to the master is closed: its snapshot holds an unsupported type", now, outbox);
        _attemptAt = now + ReconnectBackoff.AfterUnsupported(Settings);
        Wait(outbox);
    }

    private void Disconnect(string reason, long now, List<UpstreamLinkEffect> outbox)
    {
        if (!IsConnected)
        {
            return;
        }

        _failoverOutcomeUnknown |= _asksFailover && State == UpstreamState.AwaitsSync;
        if (State.IsSyncing())
        {
            outbox.Add(UpstreamLinkEffect.AbandonSnapshotLoad.Instance);
        }

        outbox.Add(UpstreamLinkEffect.DisconnectFromMaster.Instance);
        if (State == UpstreamState.Streaming)
        {
            _downSince = now;
            _backoff.EndStream(now - _streamsSince);
            outbox.Add(new UpstreamLinkEffect.LinkDown(reason));
        }
        else
        {
            outbox.Add(new UpstreamLinkEffect.LogUpstreamMessage(reason));
        }
    }

    private void Wait(List<UpstreamLinkEffect> outbox)
    {
        State = UpstreamState.Waiting;
        _position = null;
        _payload = null;
        outbox.Add(UpstreamLinkEffect.RequestReplicationPosition.Instance);
    }

    private void Send(long now, ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        _lastSentAt = now;
        outbox.Add(new UpstreamLinkEffect.SendBytesToMaster(bytes));
    }

    private static bool TryId(string text, out ReplicationId id) => ReplicationId.TryParse(Encoding.Latin1.GetBytes(text), out id);
}
