using AkkaKv.Protocol;

namespace AkkaKv.Routing.Shards;

/// <summary>
/// Where a client stands between WATCH, MULTI and EXEC, when its transaction belongs to the one slot that its keys are of. MULTI comes before any key, so the router answers it; what is
/// queued without keys goes to some shard first, and is told anew to the right one when a key comes.
/// </summary>
/// <param name="session">The client.</param>
internal sealed class ShardedTransaction(ShardedSession session)
{
    private readonly List<OwnedArguments> _withoutKeys = [];
    private int _slot = -1;
    private int _shard = -1;
    private bool _isBroken;
    private bool _isWatchLost;

    /// <summary>What was queued since MULTI while slots move; it is sent with EXEC, all at once, and can be sent again. Null: everything goes to its shard as it comes.</summary>
    private List<OwnedArguments>? _kept;

    /// <summary>Whether it rests on watched keys.</summary>
    public bool IsWatching { get; private set; }

    /// <summary>Behind MULTI, before EXEC.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>A request that is about the transaction itself.</summary>
    public void Control(RequestKind kind, in Arguments request, int slot, bool isCrossing)
    {
        switch (kind)
        {
            case RequestKind.Watch when !IsBegun:
                Watch(request, slot, isCrossing);
                break;
            case RequestKind.Multi when !IsBegun && request.Count == 1:
                IsBegun = true;
                _kept = session.Moved.AreSlotsMoving ? [] : null;
                if (_shard >= 0 && _kept is null)
                    session.Send(_shard, request);
                else
                    session.Answer("+OK\r\n"u8);
                break;
            case RequestKind.Multi or RequestKind.Watch when (_shard < 0 || _kept is not null) && IsBegun:
                session.Answer(kind == RequestKind.Multi ? "-ERR MULTI calls can not be nested\r\n"u8 : "-ERR WATCH inside MULTI is not allowed\r\n"u8);
                break;
            case RequestKind.Execute or RequestKind.Discard when IsBegun && request.Count == 1:
                End(kind, request);
                break;
            case RequestKind.Unwatch when !IsBegun:
                session.Send(_shard >= 0 ? _shard : session.HomeShard, request);
                Clear();
                break;
            default:
                session.Send(_shard >= 0 ? _shard : session.HomeShard, request);
                break;
        }
    }

    /// <summary>A request that is to be queued.</summary>
    public void Queue(in Arguments request, int slot, bool isCrossing)
    {
        if (isCrossing || (slot >= 0 && _slot >= 0 && slot != _slot))
        {
            Refuse(ShardedSession.CrossSlot);
            return;
        }

        if (_kept is not null)
        {
            _slot = slot >= 0 ? slot : _slot;
            _kept.Add(new OwnedArguments(request));
            session.Answer("+QUEUED\r\n"u8);
            return;
        }

        if (slot < 0)
        {
            if (_shard < 0)
                BeginAt(session.HomeShard);
            if (_slot < 0)
                _withoutKeys.Add(new OwnedArguments(request));
        }
        else if (_slot < 0)
        {
            _slot = slot;
            var shard = session.ShardOf(slot);
            if (_shard != shard)
                MoveTo(shard);
        }

        session.Send(_shard, request);
    }

    /// <summary>A request that cannot be a part of it: EXEC will say so.</summary>
    public void Refuse(ReadOnlySpan<byte> error)
    {
        _isBroken = true;
        session.Answer(error);
    }

    /// <summary>A WATCH has met a slot that has moved: EXEC answers as if the key had changed.</summary>
    public void LoseWatch() => _isWatchLost = IsWatching;

    /// <summary>RESET, or the transaction has ended.</summary>
    public void Clear()
    {
        _withoutKeys.Clear();
        (_slot, _shard) = (-1, -1);
        IsBegun = IsWatching = _isBroken = _isWatchLost = false;
        _kept = null;
    }

    private void Watch(in Arguments request, int slot, bool isCrossing)
    {
        if (isCrossing || (IsWatching && slot >= 0 && slot != _slot))
        {
            session.Answer(ShardedSession.CrossSlot);
            return;
        }

        if (slot >= 0)
            (_slot, _shard, IsWatching) = (slot, session.ShardOf(slot), true);
        session.Send(_shard >= 0 ? _shard : session.HomeShard, request);
    }

    /// <summary>The client has its answer to MULTI already.</summary>
    private void BeginAt(int shard)
    {
        _shard = shard;
        session.SendUnanswered(shard, new OwnedArguments("MULTI"u8.ToArray()).View);
    }

    private void MoveTo(int shard)
    {
        if (_shard >= 0)
            session.SendUnanswered(_shard, new OwnedArguments("DISCARD"u8.ToArray()).View);
        BeginAt(shard);
        foreach (var queued in _withoutKeys)
            session.SendUnanswered(shard, queued.View);
        _withoutKeys.Clear();
    }

    private void End(RequestKind kind, in Arguments request)
    {
        var isExecuted = kind == RequestKind.Execute;
        if (isExecuted && _isWatchLost && !_isBroken)
        {
            session.SendUnanswered(_shard, new OwnedArguments(_kept is null ? "DISCARD"u8.ToArray() : "UNWATCH"u8.ToArray()).View);
            session.Answer(RoutedTransaction.AnswerOfFailed(RequestKind.Execute, session.UsesResp3));
            Clear();
            return;
        }

        if (_kept is { } kept)
        {
            EndKept(kept, isExecuted, request);
            Clear();
            return;
        }

        if (_shard < 0)
            session.Answer(!isExecuted ? "+OK\r\n"u8 : _isBroken ? "-EXECABORT Transaction discarded because of previous errors.\r\n"u8 : "*0\r\n"u8);
        else if (isExecuted && _isBroken)
        {
            session.SendUnanswered(_shard, new OwnedArguments("DISCARD"u8.ToArray()).View);
            session.Answer("-EXECABORT Transaction discarded because of previous errors.\r\n"u8);
        }
        else
        {
            session.Send(_shard, request);
        }

        Clear();
    }

    private void EndKept(List<OwnedArguments> kept, bool isExecuted, in Arguments request)
    {
        if (isExecuted && !_isBroken && (kept.Count > 0 || IsWatching))
        {
            var shard = IsWatching ? _shard : _slot >= 0 ? session.ShardOf(_slot) : session.HomeShard;
            session.Send(shard, new SentRequest([new OwnedArguments("MULTI"u8.ToArray()), .. kept, new OwnedArguments(request)], IsWatching));
            return;
        }

        if (IsWatching)
            session.SendUnanswered(_shard, new OwnedArguments("UNWATCH"u8.ToArray()).View);
        session.Answer(!isExecuted ? "+OK\r\n"u8 : _isBroken ? "-EXECABORT Transaction discarded because of previous errors.\r\n"u8 : "*0\r\n"u8);
    }
}
