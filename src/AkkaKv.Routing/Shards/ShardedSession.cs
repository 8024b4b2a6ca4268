using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>
/// One client behind the router of a cluster with several shards, which it takes for a single server: each request goes to the shard that has its keys, or to several, and the replies come
/// back in the order of the requests. Knows no sockets and no clock.
/// </summary>
/// <remarks>
/// At each shard the client is a <see cref="RouterSession"/>, so what is said there holds: what becomes of requests when a master changes, and of all that the client relies on. What it says of
/// itself it is made to say to every shard that it has talked to; at a new one it begins with what the first one knows.
/// Requests to different shards overtake each other, as those of any client of Redis Cluster. Where that would be noticed they wait: behind a request that waits for something, and before a
/// message is published.
/// </remarks>
public sealed class ShardedSession
{
    private readonly IShardEffects _effects;
    private readonly RequestKeys _keys;
    private readonly RouterLimits _limits;
    private readonly Func<SlotMap?> _map;
    private readonly ShardLanes _lanes;
    private readonly DirectRequests _direct;
    private readonly ShardedTransaction _transaction;
    private readonly ShardedReplies _replies;
    private readonly SpreadRequests _several;
    private readonly ShardedSubscriptions _subscriptions;
    private readonly ReplyFilter _filter = new();
    private readonly RequestParser _parser = new();
    private readonly RequestBatch _batch = new();
    private readonly Queue<(OwnedArguments Request, long Since)> _held = new();

    private long _heldBytes;
    private long _now;

    /// <summary>Requests are being sent. What sockets report from inside that is settled behind it.</summary>
    private bool _isAtWork;
    private bool _isClosing;
    private bool _hasEnded;

    /// <summary>A client has connected.</summary>
    /// <param name="effects">The sockets.</param>
    /// <param name="places">Where keys stand in requests.</param>
    /// <param name="limits">Bounds on what waits, and for how long.</param>
    /// <param name="map">The slot map; null while none is known.</param>
    /// <param name="clientId">The client's number, which nobody else has or had.</param>
    public ShardedSession(IShardEffects effects, IRequestPlaces places, RouterLimits limits, Func<SlotMap?> map, long clientId)
    {
        (_effects, _limits, _map) = (effects, limits, map);
        _keys = new RequestKeys(places);
        _lanes = new ShardLanes(this, effects, limits, map, clientId);
        _transaction = new ShardedTransaction(this);
        _replies = new ShardedReplies(this);
        _direct = new DirectRequests(_replies, effects, limits);
        _several = new SpreadRequests(this, _replies);
        _subscriptions = new ShardedSubscriptions(this, _replies);
        Moved = new MovedRequests(this, _transaction, _several, _keys, map);
        Channels = new MovedChannels(this, map);
    }

    internal static ReadOnlySpan<byte> CrossSlot => "-CROSSSLOT Keys in request don't hash to the same slot\r\n"u8;

    /// <summary>False while so much is kept that nothing more should be read from the client.</summary>
    public bool WantsInput => _heldBytes < _limits.ParkBytesMax && !_isClosing && _lanes.WantInput;

    /// <summary>Something waits that only time can end.</summary>
    public bool IsWaiting => _held.Count > 0 || Moved.IsWaiting || _lanes.AreWaiting;

    /// <summary>All that <see cref="ClientInput"/> has taken last went past the sessions, so <see cref="WantsInput"/> and <see cref="IsWaiting"/> are as they were.</summary>
    public bool WasInputDirect { get; private set; }

    /// <summary>The shard at which the client is for what belongs to none. Not the same for all clients.</summary>
    internal int HomeShard => _lanes.Home;

    /// <summary>
    /// The shard that the client is at home has no slots any more, and may soon be gone. Nothing is under way, so its connection can end: the next one has another home.
    /// </summary>
    public bool IsHomeless => _lanes.IsHomeEmpty && _direct.IsEmpty && _replies is { AreAllSent: true, IsListening: false } && !_transaction.IsBegun && !_transaction.IsWatching && _held.Count == 0;

    /// <summary>Bytes from the client in [start, end); returns the position up to which they were taken.</summary>
    public int ClientInput(byte[] buffer, int start, int end, long now)
    {
        _now = now;
        (_isAtWork, WasInputDirect) = (true, !_isClosing);
        _batch.Clear();
        var status = _parser.Parse(buffer, start, end, _batch, out var consumed);
        var resting = _map() is { Moves.Count: 0 } map ? map : null;
        for (var i = 0; i < _batch.Count && !_isClosing; i++)
        {
            var request = _batch[i];
            if (resting is not null && TrySendPlain(request, resting, isPipelined: i > 0))
                continue;
            Enter(now);
            if (WebRequest.Begins(request[0]))
                EndClient();
            else if (_held.Count > 0 || !TrySend(request))
                Hold(request);
        }

        if (status == ParseStatus.Error && !_isClosing)
        {
            Enter(now);
            Answer(System.Text.Encoding.UTF8.GetBytes($"-{_parser.ErrorMessage}\r\n"));
            _isClosing = true;
        }

        _batch.Clear();
        _direct.Flush();
        _isAtWork = false;
        if (!WasInputDirect)
            Settle();
        return consumed;
    }

    /// <summary>The connection to a shard's master is there.</summary>
    public void UpstreamConnected(int shard)
    {
        Enter(shard, _now)?.Session.UpstreamConnected();
        Settle();
    }

    /// <summary>Replies of a shard's master; returns how many bytes were taken. The rest must come again with more behind it.</summary>
    public int UpstreamInput(int shard, ReadOnlySpan<byte> bytes, long now)
    {
        var taken = Enter(shard, now)?.Session.UpstreamInput(bytes, now) ?? bytes.Length;
        Settle();
        return taken;
    }

    /// <summary>Replies of a shard's master over the connection that the client shares; as they end there, so all are taken. False: <see cref="IsWaiting"/> is as it was.</summary>
    public bool SharedInput(int shard, ReadOnlySpan<byte> bytes, long now)
    {
        if (!_direct.IsEmpty && _lanes.Find(shard) is { } direct && (bytes = bytes[_direct.Take(direct, bytes)..]).IsEmpty)
            return false;
        var lane = Enter(shard, now);
        lane?.IsLate = false;
        lane?.Session.SharedInput(bytes, now);
        Settle();
        return true;
    }

    /// <summary>What the client is owed there comes late, or would keep others waiting.</summary>
    public void HeldUp(int shard, long now)
    {
        var lane = Enter(shard, now);
        lane?.IsLate = true;
        lane?.Session.HeldUp(now);
        Settle();
    }

    /// <summary>The client does not read what it gets.</summary>
    public void StopSharing(int shard, long now)
    {
        Enter(shard, now)?.Session.StopSharing(now);
        Settle();
    }

    /// <summary>The shared connection is lost.</summary>
    public void SharedLost(int shard, long now)
    {
        Enter(shard, now)?.Session.SharedLost(now);
        Settle();
    }

    /// <summary>The connection to a shard's master is lost, or could not be made.</summary>
    public void UpstreamLost(int shard)
    {
        Enter(shard, _now)?.Session.UpstreamLost();
        Settle();
    }

    /// <summary>A shard's master is about to give its role away.</summary>
    public void MasterLeaves(int shard, long now)
    {
        Enter(shard, now)?.Session.MasterLeaves(now);
        Settle();
    }

    /// <summary>Another node is the shard's master now.</summary>
    public void MasterMoved(int shard, long now)
    {
        Enter(shard, now)?.Session.MasterMoved(now);
        Settle();
    }

    /// <summary>Answers what has waited too long.</summary>
    public void Tick(long now)
    {
        Enter(now);
        foreach (var lane in _lanes.ToArray())
            lane.Session.Tick(now);
        while (_map() is null && _held.TryPeek(out var held) && now - held.Since >= _limits.ParkTimeoutMs)
        {
            _heldBytes -= held.Request.Size;
            _held.Dequeue();
            Answer(RouterErrors.NoMaster);
        }

        Settle();
    }

    /// <summary>What slots that move mean for this client.</summary>
    internal MovedRequests Moved { get; }

    /// <summary>What they mean for its subscriptions.</summary>
    internal MovedChannels Channels { get; }

    /// <summary>The slot map may be another one.</summary>
    public void MapChanged(long now)
    {
        Enter(now);

        // Who listens, listens at a new shard before anything is published there.
        if (_replies.IsListening && _map() is { } map)
            TalkToAll(map);
        Settle();
    }

    /// <summary>The shards that the client has talked to.</summary>
    internal IEnumerable<int> KnownShards => _lanes.ToArray().Select(lane => lane.Shard);

    /// <summary>The client has asked for RESP3.</summary>
    internal bool UsesResp3 => LaneOf(HomeShard).Session.UsesResp3;

    internal int ShardOf(int slot) => Math.Max(0, _map()!.IndexOfOwner(slot));

    /// <summary>Sends a request to a shard, whose reply is the client's.</summary>
    internal void Send(int shard, in Arguments request, SharedUse use = SharedUse.None)
    {
        var answer = Expect();
        if (RequestKinds.Of(request) is var kind && (kind.Waits() || kind == RequestKind.Quit))
            _replies.Awaited = answer;
        Send(shard, request, answer, part: 0, use);
    }

    /// <summary>Sends a request to a shard, of which the client hears nothing.</summary>
    internal void SendUnanswered(int shard, in Arguments request)
    {
        Enter(_now);
        var lane = LaneOf(shard);
        lane.Session.Request(request, isAnswered: true, _now);
        lane.IsDirty = true;
    }

    /// <summary>The router's own answer.</summary>
    internal void Answer(ReadOnlySpan<byte> reply)
    {
        var answer = Expect();
        answer.Early.Write(reply);
        answer.End();
    }

    /// <summary>Bytes of a shard for the client: whole replies and messages, and perhaps the beginning of another one.</summary>
    internal void OnOutput(ShardLane lane, OutputBuffer bytes) => _replies.Take(lane, bytes);

    /// <summary>What the client relies on is lost with a shard's master: its connection ends.</summary>
    internal void OnLaneEnded()
    {
        if (_hasEnded)
            return;
        EndClient();
        _hasEnded = true;
    }

    /// <summary>Something happens that the sessions at the shards have to judge, so they have to know all that is under way.</summary>
    private void Enter(long now)
    {
        (_now, WasInputDirect) = (now, false);
        _direct.HandOver(now);
    }

    private ShardLane? Enter(int shard, long now)
    {
        Enter(now);
        return _lanes.Find(shard);
    }

    private void EndClient()
    {
        Enter(_now);
        _isClosing = true;
        _held.Clear();
        _replies.Clear();
    }

    /// <summary>Sends a request to where it belongs. False: it has to wait, and so has everything behind it.</summary>
    private bool TrySend(in Arguments request)
    {
        if (_replies.Awaited is not null || _map() is not { } map || Moved.Precede(map))
            return false;
        var kind = RequestKinds.Of(request);
        if (!_replies.AreAllSent && ComesAfterAll(kind, request))
            return false;
        if (kind == RequestKind.ClientReply)
        {
            if (_filter.Obey(request) is { IsEmpty: false } obeyed)
                Answer(obeyed);
            return true;
        }

        var spread = _keys.Find(request);
        if (Moved.MustWait(kind, spread, request))
            return false;
        var (slot, isCrossing) = (_keys.Slot, _keys.IsCrossing);
        if (spread.Use != SharedUse.None && slot >= 0 && !isCrossing && !_transaction.IsBegun)
            Send(ShardOf(slot), request, Expect(), part: 0, spread.Use);
        else if (kind is RequestKind.Watch or RequestKind.Unwatch or RequestKind.Multi or RequestKind.Execute or RequestKind.Discard)
            _transaction.Control(kind, request, slot, isCrossing);
        else if (kind is RequestKind.ShardSubscribe or RequestKind.ShardUnsubscribe)
            _subscriptions.SendToOwner(request, _keys);
        else if (kind.IsSubscription())
            return _subscriptions.TrySendToAll(request, map);
        else if (kind == RequestKind.Quit || kind == RequestKind.Reset || SessionMemory.IsRemembered(kind))
            TellAll(kind, request);
        else if (spread.To == SpreadTo.Nowhere)
            Answer("-ERR This command is for one server; a router of several shards does not pass it on\r\n"u8);
        else if (_transaction.IsBegun && spread.To is SpreadTo.EveryShard or SpreadTo.KnownShards or SpreadTo.Cursor)
            _transaction.Refuse("-ERR This command is for all shards, and a transaction is for one\r\n"u8);
        else if (_transaction.IsBegun)
            _transaction.Queue(request, slot, isCrossing);
        else
            _several.Send(spread, request, _keys, map);
        return true;
    }

    /// <summary>A plain request for one slot, while no slots move and nothing waits. False: it is not that, and nothing was done.</summary>
    private bool TrySendPlain(in Arguments request, SlotMap map, bool isPipelined)
    {
        if (_held.Count > 0 || _replies.Awaited is not null || _transaction.IsBegun || Moved.Precede(map) || Moved.HasJoinedSlots)
            return false;
        var use = _keys.Find(request).Use;
        if (use == SharedUse.None || _keys is not { Slot: >= 0 and var slot, IsCrossing: false })
            return false;
        var lane = LaneOf(Math.Max(0, map.IndexOfOwner(slot)));
        if (_filter.ShowsNext && _direct.TrySend(lane, request, use, isPipelined, _now))
            return true;
        Enter(_now);
        var answer = Expect();
        if (isPipelined)
            answer.ComesSoonFrom = lane;
        lane.Awaited.Enqueue((answer, 0, null));
        lane.Session.Request(request, isAnswered: false, _now, use);
        lane.IsDirty = true;
        return true;
    }

    /// <summary>Whether others could see that it overtook what the client has sent before, or its answer ends everything.</summary>
    private static bool ComesAfterAll(RequestKind kind, in Arguments request) =>
        kind.IsSubscription() || kind is RequestKind.Quit or RequestKind.Reset or RequestKind.Stream || System.Text.Ascii.EqualsIgnoreCase(request[0], "publish"u8);

    /// <summary>What a client says of itself holds at every shard; the first one answers.</summary>
    private void TellAll(RequestKind kind, in Arguments request)
    {
        if (_transaction.IsBegun && kind is not (RequestKind.Quit or RequestKind.Reset))
        {
            Answer("-ERR A router of several shards does not take this command in a transaction\r\n"u8);
            return;
        }

        if (kind == RequestKind.Reset)
        {
            _transaction.Clear();
            _filter.Reset();
            _replies.IsListening = false;
        }

        var home = LaneOf(HomeShard);
        foreach (var lane in _lanes.ToArray())
        {
            if (lane == home || kind == RequestKind.Quit)
                continue;
            if (lane.Session.IsAsleep)
                _lanes.Forget(lane);
            else
                SendUnanswered(lane.Shard, request);
        }

        Send(home.Shard, request);
    }

    /// <summary>A whole transaction, of which only EXEC is answered.</summary>
    internal void Send(int shard, SentRequest transaction)
    {
        foreach (var request in transaction.Requests.SkipLast(1))
            SendUnanswered(shard, request.View);
        Send(shard, transaction.Requests[^1].View, Expect(), part: 0, SharedUse.None, transaction);
    }

    /// <summary>A shard has not executed a request, because its slots are another one's by now.</summary>
    internal void OnMoved(int from, SentRequest? sent, PendingAnswer answer, int part) => Moved.Redirect(from, sent, answer, part, _now);

    /// <summary>Sends a request to a shard, whose reply is an answer or a part of it.</summary>
    internal void Send(int shard, in Arguments request, PendingAnswer answer, int part, SharedUse use = SharedUse.None, SentRequest? sent = null)
    {
        var lane = LaneOf(shard);
        if (sent is null && answer == _replies.Awaited)
            sent = SentRequest.OfWaiting(request, _now);
        else if (sent is null && Moved.AreSlotsMoving)
            sent = RequestKinds.Of(request) == RequestKind.Execute ? new SentRequest([], _transaction.IsWatching) : new SentRequest([new OwnedArguments(request)]);
        if (sent is not null)
        {
            // It may have to wait until its slots have moved, and others would wait with it.
            use = SharedUse.None;
            Moved.Remember(shard);
        }

        lane.Awaited.Enqueue((answer, part, sent));
        lane.Session.Request(request, isAnswered: false, _now, use);
        lane.IsDirty = true;
    }

    private PendingAnswer Expect()
    {
        var answer = _replies.Expect();
        answer.Begin(_filter.TakeNext());
        return answer;
    }

    /// <summary>The client's next answer, which comes in parts.</summary>
    internal PendingAnswer Expect(int parts, JoinBy join, IReadOnlyList<int[]>? places = null, ShardCursor? cursor = null)
    {
        var answer = _replies.Expect();
        answer.Begin(_filter.TakeNext(), parts, join, places, cursor is { } from ? (from, _map) : null);
        return answer;
    }

    private ShardLane LaneOf(int shard) => _lanes.Of(shard, _now);

    /// <summary>Makes sure that the client is known at every shard that has slots.</summary>
    internal void TalkToAll(SlotMap map)
    {
        for (var shard = 0; shard < map.Shards.Count; shard++)
        {
            if (map.IsInUse(shard))
                LaneOf(shard);
        }
    }

    private void Hold(in Arguments request)
    {
        var held = new OwnedArguments(request);
        _held.Enqueue((held, _now));
        _heldBytes += held.Size;
    }

    /// <summary>Hands over what was written, and sends what need not wait any more.</summary>
    private void Settle()
    {
        if (_isAtWork)
            return;
        _isAtWork = true;
        do
        {
            _lanes.Flush();
            _replies.WriteInOrder();
        }
        while (Moved.Send(_now) || Channels.Send() || SendHeld());
        _isAtWork = false;

        _replies.Send(_effects);
        if (_isClosing && _replies.AreAllSent)
            _effects.CloseClient();
    }

    private bool SendHeld()
    {
        var isAny = false;
        while (!_isClosing && _held.TryPeek(out var held) && TrySend(held.Request.View))
        {
            _held.Dequeue();
            _heldBytes -= held.Request.Size;
            isAny = true;
        }

        return isAny;
    }
}
