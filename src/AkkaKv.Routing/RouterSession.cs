using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing;

/// <summary>
/// One client behind the router: requests go to the master as they come, replies come back in order; while there is no master,
/// requests wait for a bounded time. Knows no sockets and no clock.
/// </summary>
/// <remarks>
/// A request that was sent and not answered when its connection died may or may not have been executed. One that only reads goes to the next master, once. Any other is answered with an error that
/// says so, and never sent again; where an error would be taken for something else, as by who waits for work, the client's connection ends. A request that was certainly not executed (it was not
/// sent, a node refused it because it is a replica by now, its transaction did not come to EXEC) waits for the next master, and if it waits too long its error says that it is safe to repeat. What
/// becomes of the rest of a client's state is in <see cref="ClientStates"/>. Nothing is sent again after a later write may have taken effect: see <see cref="RequestOrder"/>.
/// </remarks>
public sealed class RouterSession
{
    private readonly IRouterEffects _effects;
    private readonly RouterLimits _limits;
    private readonly SessionMemory _memory = new();
    private readonly RoutedTransaction _transaction = new();
    private readonly ParkedRequests _parked = new();
    private readonly ClientOutput _client = new();
    private readonly OutputBuffer _toUpstream = new();
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private readonly Introduction _introduction;
    private readonly MasterLink _link;
    private readonly InFlightRequests _inFlight;
    private readonly ClientSharing _sharing;
    private readonly ConnectionSwitch _switch;
    private readonly RequestForwarder _forwarder;
    private readonly ReplyReader _replies;
    private readonly MasterNotices _notices;
    private long _now;

    /// <summary>A client has connected.</summary>
    /// <param name="effects">The sockets.</param>
    /// <param name="limits">Bounds on what waits, and for how long.</param>
    /// <param name="clientId">The client's number, which nobody else has or had: each master is told it.</param>
    public RouterSession(IRouterEffects effects, RouterLimits limits, long clientId)
    {
        (_effects, _limits) = (effects, limits);
        _introduction = new Introduction(clientId);
        _link = new MasterLink(limits);
        _inFlight = new InFlightRequests(_client, _memory, _transaction, limits);
        _sharing = new ClientSharing(limits.ShareAfter);
        _switch = new ConnectionSwitch(this, effects, _sharing, _link, _inFlight, _introduction, _toUpstream);
        _forwarder = new RequestForwarder(this, _link, _inFlight, _memory, _transaction, _sharing, _toUpstream);
        _notices = new MasterNotices(_client, _memory, limits);
        _replies = new ReplyReader(this, _client, _forwarder, _inFlight, _introduction, _memory, _sharing);
    }

    /// <summary>False while so much is parked that nothing more should be read from the client.</summary>
    public bool WantsInput => _parked.Bytes < _limits.ParkBytesMax && !IsClosing;

    /// <summary>Something waits that only time can end: requests without a master, a connection that is to be left.</summary>
    public bool IsWaiting => !_parked.IsEmpty || _link.IsToBeLeft;

    /// <summary>
    /// Gets the places at which replies and messages end in what is sent to the client, for who has to put those of several shards into one order; null: nobody asks. To be emptied by whoever
    /// takes the bytes.
    /// </summary>
    internal List<ReplyEnd>? Ends
    {
        init => _client.Ends = value;
    }

    /// <summary>What is sent to the client ends in the middle of a message, and not of a reply.</summary>
    internal bool IsInMessage => _replies.IsInMessage;

    /// <summary>Whether the client has chosen RESP3.</summary>
    internal bool UsesResp3 => _memory.Resp3;

    /// <summary>What a connection must be to its master that the client shares; null: it can share none.</summary>
    internal SharedIdentity? Identity => _forwarder.IsTunnel ? null : _memory.Identity;

    /// <summary>A shared connection owes it replies, and nothing stands in their way.</summary>
    internal bool AwaitsShared => _sharing.IsOn && !_inFlight.AreAllAnswered && !_inFlight.IsAnyRefused;

    /// <summary>It has neither a connection nor anything to do.</summary>
    internal bool IsAsleep => !_link.IsConnected && !_link.IsConnecting && _parked.IsEmpty && _inFlight.AreAllAnswered;

    /// <summary>The client's connection ends when everything is answered.</summary>
    internal bool IsClosing { get; set; }

    /// <summary>The client's connection has ended by something that only that can answer.</summary>
    internal bool HasEnded { get; private set; }

    private bool TakesRequests => _link.TakesRequests && !_inFlight.IsAnyRefused && !_introduction.IsUnderWay;

    /// <summary>Only an AkkaKv calls the client by its number, and tells its successor of scripts when it gives its role away.</summary>
    private bool HasWhatNextMasterLacks =>
        _memory.EndsWithMaster || (_memory.KnowsId && !_introduction.HasItsId) || (_memory.UsesScripts && !(_link.HandsOver && _introduction.HasItsId));

    /// <summary>Bytes from the client in [start, end); returns the position up to which they were taken.</summary>
    public int ClientInput(byte[] buffer, int start, int end, long now)
    {
        _now = now;
        _batch.Clear();
        var status = _parser.Parse(buffer, start, end, _batch, out var consumed);
        for (var i = 0; i < _batch.Count && !IsClosing; i++)
        {
            if (!WebRequest.Begins(_batch[i][0]))
            {
                Take(_batch[i]);
                continue;
            }
            // Nobody reads the replies to what came before, so nothing has to wait for them.
            IsClosing = true;
            _inFlight.Expected.Clear();
        }
        if (status == ParseStatus.Error)
        {
            _inFlight.AnswerNext(System.Text.Encoding.UTF8.GetBytes($"-{_parser.ErrorMessage}\r\n"), now);
            IsClosing = true;
        }
        _batch.Clear();
        Flush();
        return consumed;
    }

    /// <summary>The connection to the master is there: the client is introduced to it, then everything parked goes out in order.</summary>
    public void UpstreamConnected()
    {
        _link.Connected();
        _introduction.Write(_memory, _toUpstream, _inFlight.Expected);
        ContinueIntroduced();
        Flush();
    }

    /// <summary>Replies from the master; returns how many bytes were taken. The rest must come again with more behind it.</summary>
    public int UpstreamInput(ReadOnlySpan<byte> bytes, long now)
    {
        if (!_sharing.IsOn)
            return TakeReplies(bytes, now);

        // Nothing is owed there.
        _effects.DisconnectUpstream();
        return bytes.Length;
    }

    /// <summary>
    /// The connection to the master is lost, or could not be made. A reply that was cut off in the middle, a stream, and what only that master knew can only end with the client's connection.
    /// </summary>
    public void UpstreamLost()
    {
        if (_sharing.IsOn && !_inFlight.AreAllAnswered)
        {
            // What the shared connection owes may still come; if it is lost, too, that is one loss.
            _sharing.HasLostOwn = _sharing.IsEnding = true;
            return;
        }

        _switch.Leave();
        var wasConnected = _link.Lost();
        _replies.Reset();
        _introduction.Stop();
        var endsClient = IsClosing || (wasConnected && (_client.IsInReply || (_forwarder.IsTunnel && !_memory.Subscribed) || HasWhatNextMasterLacks));
        if (endsClient || !_inFlight.SettleAll(_now))
        {
            End();
            return;
        }
        if (wasConnected)
            _notices.Begin();
        ParkRefused();
        _transaction.ConnectionLost();
        _memory.EndTransaction(isExecuted: false);
        _forwarder.EndTunnel();
        Flush();
        if (!_parked.IsEmpty || _memory.Subscribed)
            Connect();
    }

    /// <summary>
    /// The master is about to give its role away, and will refuse writes from then on. What it was sent is answered still; what comes now waits for its successor. Where keys are watched
    /// the transaction is better ended there.
    /// </summary>
    public void MasterLeaves(long now)
    {
        _now = now;
        _link.MasterLeaves(isToBeLeft: !_transaction.IsWatching, now);
        _notices.Begin();
        Flush();
    }

    /// <summary>
    /// Another node is the master now. Requests that arrive from here on wait for it; the connection to the old one ends as soon as
    /// it has answered what it was sent.
    /// </summary>
    public void MasterMoved(long now)
    {
        _now = now;
        if (!_link.IsConnected || _link.IsDraining)
            return;
        _link.Drain(now);
        _notices.Begin();
        if (_inFlight.AreAllAnswered || _forwarder.IsTunnel)
            Disconnect();
    }

    /// <summary>Answers what has waited too long.</summary>
    public void Tick(long now)
    {
        _now = now;
        if (_link.HasDrainedTooLong(now))
        {
            Disconnect();
            return;
        }
        if (_link.HasStayed(now))
        {
            if (_inFlight.IsAnyRefused)
            {
                Disconnect();
                return;
            }
            if (!_introduction.IsUnderWay)
                ForwardParked();
            _notices.End();
        }
        while (!_link.IsConnected && !IsClosing && _parked.TryTakeLate(now, _limits.ParkTimeoutMs, out var late))
            GiveUp(late);
        Flush();
    }

    /// <summary>Takes one request, whose effects come with <see cref="Flush"/>.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isAnswered">The client has its answer already, or gets another one.</param>
    /// <param name="now">The time.</param>
    /// <param name="use">Whether it may go over a shared connection.</param>
    internal void Request(in Arguments request, bool isAnswered, long now, SharedUse use = SharedUse.None)
    {
        _now = now;
        Take(request, isAnswered, use);
    }

    /// <summary>Whether plain requests may go to the shared connection without this session, which has nothing to say about them. If so, it takes them for sent.</summary>
    internal bool TryBypass(long now)
    {
        if (!TakesRequests || !_switch.IsSettled(now) || !_parked.IsEmpty || _transaction.IsBegun || _transaction.IsWatching || IsClosing)
            return false;
        _link.Use();
        return true;
    }

    /// <summary>A plain request has gone to the shared connection without this session; its reply comes here.</summary>
    internal void Adopt(in Arguments request, SharedUse use, long now) => _forwarder.Expect(RequestKinds.Of(request), request, parked: default, now, use);

    /// <summary>Another shard's session of the same client becomes what this one is: as which user, in which database, and so on.</summary>
    internal void Introduce(RouterSession other, long now)
    {
        other._memory.CopyFrom(_memory);
        // What the master has yet to answer is told there as well, with the same result.
        foreach (var expected in _inFlight.Expected)
        {
            if (expected.Request is { } told)
                other.Request(told.View, isAnswered: true, now);
        }

        _parked.Introduce(other, now);
        if (other._memory.Subscribed)
            other.Connect();
    }

    /// <summary>Replies from the master to requests that were sent over the shared connection, as they end there: at the end of one, or where more of it is to come.</summary>
    internal void SharedInput(ReadOnlySpan<byte> bytes, long now)
    {
        if (_sharing.IsOn)
            TakeReplies(bytes, now);
    }

    /// <summary>What the client is owed by the shared connection comes late, or would keep others waiting there.</summary>
    internal void HeldUp(long now)
    {
        _now = now;
        if (_replies.IsInside)
            return;
        _switch.HeldUp(now);
        Flush();
    }

    /// <summary>The client does not read what it gets, so it must not go on getting it from a connection that others need.</summary>
    internal void StopSharing(long now)
    {
        _now = now;
        _switch.Stop();
        Flush();
    }

    /// <summary>The shared connection is lost.</summary>
    internal void SharedLost(long now)
    {
        _now = now;
        _switch.Lost();
        Flush();
    }

    /// <summary>See <see cref="SessionMemory.ForgetShardChannel"/>.</summary>
    internal bool ForgetShardChannel(string name) => _memory.ForgetShardChannel(name);

    /// <summary>Hands over what was written for both sides.</summary>
    internal void Flush()
    {
        if (_toUpstream.Length > 0 && _sharing.IsOn)
            _effects.SendShared(_toUpstream, _sharing.Unsent);
        else if (_toUpstream.Length > 0)
            _effects.SendToUpstream(_toUpstream);
        _sharing.Unsent = 0;
        if (_client.Bytes.Length > 0)
            _effects.SendToClient(_client.Bytes);
        if (IsClosing && _inFlight.AreAllAnswered)
            _effects.CloseClient();
    }

    /// <summary>A part of what the master is told about the client is accepted. When all of it is, the client's own requests follow.</summary>
    internal void ContinueIntroduced()
    {
        if (_introduction.IsUnderWay || _link.IsDraining)
            return;
        if (_memory.Subscribed && !_memory.Resp3)
            _forwarder.BeginTunnel();
        if (!_link.IsLeaving && !_inFlight.IsAnyRefused)
        {
            ForwardParked();
            _notices.End();
        }
    }

    /// <summary>Sends what has waited.</summary>
    internal void ForwardParked()
    {
        if (_sharing.IsOn && !_parked.IsEmpty)
        {
            _sharing.IsEnding = true;
            if (_inFlight.AreAllAnswered)
                _switch.ReturnToOwn();
            return;
        }

        while (_parked.TryTake(out var parked))
        {
            if (parked.Request is not { } request)
            {
                _inFlight.AnswerNext(parked.Answer, _now);
                continue;
            }
            if (parked.WasSent)
                _transaction.SuspendLostWatch();
            else
                _transaction.ResumeLostWatch();
            _forwarder.Forward(request.View, parked, _now);
        }
        _transaction.ResumeLostWatch();
    }

    /// <summary>What was refused waits for the next connection, before all that has arrived since.</summary>
    internal void ParkRefused() => _parked.PutFirst(_inFlight.TakeRefused());

    /// <summary>The master has refused a request as one that is none any more.</summary>
    internal void LeaveRefusing()
    {
        _link.Refused(_now);
        LeaveWhenAnswered();
    }

    /// <summary>A reply has come: if it was the last one, a connection that is to be left can be.</summary>
    internal void LeaveWhenAnswered()
    {
        _inFlight.WriteOwnAnswers(_now);
        if (!_inFlight.AreAllAnswered)
            return;
        if (_link.IsDraining)
            Disconnect();
        else if (_sharing.IsEnding)
            _switch.ReturnToOwn();
    }

    /// <summary>The master is to be left at once.</summary>
    internal void Disconnect() => _switch.Disconnect();

    /// <summary>The client's connection ends behind what was answered; nothing more of it is executed.</summary>
    internal void End()
    {
        IsClosing = HasEnded = true;
        _inFlight.Expected.Clear();
        _parked.Clear();
        _toUpstream.Clear();
        _switch.Leave();
        Flush();
    }

    private int TakeReplies(ReadOnlySpan<byte> bytes, long now)
    {
        _now = now;
        var taken = _replies.Take(bytes, now);
        Flush();
        return taken;
    }

    private void Take(in Arguments request, bool isAnswered = false, SharedUse use = SharedUse.None)
    {
        if (TakesRequests && _switch.HasWay(request, _now, ref use))
        {
            _forwarder.Forward(request, isAnswered ? new Parked { IsAnswered = true } : default, _now, use);
            return;
        }
        _parked.Add(request, isAnswered, _now);
        if (!_link.IsConnected)
            Connect();
    }

    private void Connect()
    {
        if (_link.Want())
            _effects.ConnectUpstream();
    }

    private void GiveUp(in Parked parked)
    {
        if (parked.Request is not { } request)
        {
            _client.WriteWhole(parked.Answer);
            return;
        }
        var kind = RequestKinds.Of(request.View);
        if (!parked.IsAnswered)
            _client.WriteWhole(parked.WaitsUntil is null || kind == RequestKind.Wait ? RouterErrors.NoMaster : _memory.Resp3 ? "_\r\n"u8 : "*-1\r\n"u8);

        // What comes behind it would run elsewhere, or as somebody else.
        if (parked.IsAnswered || kind.ChangesSession())
            End();
    }
}
