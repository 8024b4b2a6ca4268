using System.Globalization;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.CrossShard.Scouts;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>The first phase of a round: locks the keys of its requests at all their shards. It exists only in the coordinator's memory.</summary>
/// <remarks>
/// A round waits for a lock only if it holds none at a shard with a later name, so rounds cannot deadlock. The first attempt asks the other shards at once,
/// and only the last one may wait. After a conflict a new round asks them one after the other.
/// </remarks>
internal sealed class LockingRound
{
    private readonly IServerControl _server;
    private readonly ShardScope _scope;
    private readonly KeyLocks _locks;
    private readonly CrossShardStatistics _roundStatistics;
    private readonly RoundSteps _roundSteps;
    private readonly LockAdmission _lockAdmission;
    private readonly SilentShards _silentShards;
    private readonly RoundDecision.Factory _createDecision;
    private readonly ScriptScout.Factory _createScout;
    private readonly long _id;
    private readonly List<BlockedOnShards> _requests;
    private readonly Action<TypedError?> _onEnded;
    private readonly string _self;
    private readonly LockKind _kind;
    private readonly SortedDictionary<string, LockRequest> _wanted = new(StringComparer.Ordinal);

    /// <summary>The shards that have yet to be asked. Those of one step are asked at once.</summary>
    private readonly Queue<string[]> _steps;

    /// <summary>The other shards at which the round holds locks.</summary>
    private readonly List<string> _granted;

    /// <summary>When each shard was asked that has neither answered nor been reported as slow.</summary>
    private readonly Dictionary<string, long> _askedAtMs = [];

    /// <summary>The shards that were reported as slow, and have not answered since.</summary>
    private readonly List<string> _slow = [];
    private readonly LockRenewal _renewal;
    private readonly bool _isExtension;

    /// <summary>Null while some shards cannot tell their time.</summary>
    private readonly RoundClock? _clock;

    /// <summary>The time with which each shard has run its probes.</summary>
    private readonly Dictionary<string, long> _probedAtMs = [];
    private HeldLocks? _local;
    private ScriptScout? _scout;
    private int _awaited;
    private bool _isOver;

    /// <param name="id">A random number that names the round.</param>
    /// <param name="requests">Requests of one kind for the same shards.</param>
    /// <param name="isOrdered">Whether the shards are asked one after the other.</param>
    /// <param name="onEnded">Gets the error, after the locks were released; or null, and must then call <see cref="Decide"/>.</param>
    /// <param name="former">The same round before its script missed a key. Its locks are kept and extended, so this one waits for none.</param>
    public LockingRound(
        IServerControl server, ShardScope scope, OtherShards otherShards, KeyLocks locks, CrossShardStatistics roundStatistics, RoundSteps roundSteps,
        LockAdmission lockAdmission, SilentShards silentShards, RoundDecision.Factory createDecision, ScriptScout.Factory createScout, long id,
        List<BlockedOnShards> requests, bool isOrdered, Action<TypedError?> onEnded, LockingRound? former)
    {
        _isExtension = former is not null;
        _granted = former?._granted ?? [];
        _clock = former is not null ? former._clock : otherShards.TakeCalls ? new RoundClock() : null;
        requests.ForEach(wait => wait.Plan.Calls?.PrepareProbes(keepsLocks: former is not null));
        _server = server;
        _scope = scope;
        _locks = locks;
        _roundStatistics = roundStatistics;
        _roundSteps = roundSteps;
        _lockAdmission = lockAdmission;
        _silentShards = silentShards;
        _createDecision = createDecision;
        _createScout = createScout;
        (_id, _requests, _onEnded) = (id, requests, onEnded);
        (_self, _kind) = (_scope.Cluster!.ShardName, requests[0].Plan.Kind);
        _renewal = former?._renewal ?? new LockRenewal(server, locks, roundSteps, id, _self, _granted);
        foreach (string shard in requests[0].Plan.Shards.Keys)
        {
            _wanted[shard] = RequestFor(shard);
            _wanted[shard].MayWait = isOrdered || (!_isExtension && shard == requests[0].Plan.Shards.Keys.Last());
        }

        string[] others = [.. _wanted.Keys.Where(shard => shard != _self && former?.Covers(_wanted[shard]) != true)];
        _steps = new(isOrdered ? _wanted.Keys.Select(shard => new[] { shard }) : others.Length == 0 ? [[_self]] : [[_self], others]);
    }

    /// <summary>Creates an instance. The engine's composition supplies the other arguments of the constructor.</summary>
    public delegate LockingRound Factory(long id, List<BlockedOnShards> requests, bool isOrdered, Action<TypedError?> onEnded, LockingRound? former);

    public long Id => _id;

    /// <summary>After <see cref="Decide"/>: the requests that need further locks or replies.</summary>
    public List<BlockedOnShards> Repeated { get; private set; } = [];

    private bool NeedsSilentShard => _wanted.Keys.Any(shard => !_granted.Contains(shard) && _silentShards.Has(shard));

    public void Advance()
    {
        if (_steps.Count > 0 && NeedsSilentShard)
        {
            Fail(RoundErrors.NoAnswer);
        }
        else if (_steps.TryDequeue(out string[]? shards))
        {
            _awaited = shards.Length;
            Array.ForEach(shards, shard => Ask(shard, isLast: shards.Length == 1 && _steps.Count == 0));
        }
        else if (FindEarlyProbes() is [_, ..] early)
        {
            _awaited = early.Length;
            Array.ForEach(early, shard => _wanted[shard].MayWait = false);
            Array.ForEach(early, shard => Ask(shard, _wanted[shard].IsLast));
        }
        else if (_kind == LockKind.Read && _granted.Count > 0)
        {
            ValidateReads();
        }
        else if (_scout is null && _clock is not null && _requests[0].Plan is { Calls.IsOn: true, Undeclared.Scouting.CallsDue: > 0 })
        {
            _scout = _createScout(_requests[0], _id, _clock, _renewal, onEnded: Advance);
            _scout.Start();
        }
        else if (_lockAdmission.Serves(_kind, _server.UnixMs))
        {
            _isOver = true;
            _onEnded(null);
        }
        else
        {
            Fail(RoundErrors.Unavailable);
        }
    }

    public void Cron()
    {
        foreach ((string shard, long askedAtMs) in _askedAtMs)
        {
            if (_server.MonotonicMs - askedAtMs >= KeyLocks.SlowAfterMs)
            {
                _askedAtMs.Remove(shard);
                _slow.Add(shard);
                _silentShards.Suspect(shard);
            }
        }

        // Only shards that take calls know renewals. A scout renews the locks itself, as long as it gets its replies.
        if (_clock is not null && _scout is null)
        {
            _renewal.RenewWhileWaitingFor(_slow);
        }
    }

    public void Fail(TypedError error)
    {
        if (_isOver)
        {
            return;
        }

        _isOver = true;
        _scout?.Cancel();
        _locks.Release(_local);
        _granted.ForEach(Unlock);
        _onEnded(error);
    }

    /// <summary>Executes this shard's part, and commits the round. Returns null if nothing is left to do.</summary>
    public (RoundDecided Decided, List<BlockedOnShards> Clients)? Decide()
    {
        _locks.Release(_local);
        var decision = _createDecision(_id, _kind, _clock);
        decision.Record.Slots.AddRange(KeyLocks.KeysOf(_wanted[_self].Part).Select(key => _scope.Cluster!.SlotOf(key.Key.Span)).Distinct());
        decision.Record.RulesSince = _scope.Placement.RulesSince;
        bool isFinished = decision.Make(_requests);
        Repeated = decision.Repeated;
        _granted.FindAll(shard => Repeated.Count == 0 && decision.Record.Parts.All(part => part.Shard != shard)).ForEach(Unlock);
        return isFinished ? null : (decision.Record, decision.Clients);
    }

    /// <summary>Whether the next run of this round's script needs nothing more of a shard.</summary>
    private bool Covers(LockRequest next) =>
        next.Probes.Count == 0 && _wanted.GetValueOrDefault(next.Shard)?.Part is { } held && KeyLocks.AreSame(held, next.Part);

    /// <summary>Fixes the round's time. Returns the shards that have run their probes with another, and so must run them again.</summary>
    private string[] FindEarlyProbes()
    {
        _clock?.Stop();
        return [.. _probedAtMs.Keys.Where(shard => _wanted[shard].Probes.Count > 0 && _probedAtMs[shard] != _clock!.TimeAt(shard))];
    }

    private LockRequest RequestFor(string shard)
    {
        ShardKeys[] keys = [.. _requests.Select(wait => wait.Plan.Shards[shard])];
        HashSet<ByteString> written = [];
        var part = new PartState { Round = _id, Coordinator = _self, MapVersion = _scope.Cluster!.View.Map!.Version };
        part.LocksAll = Array.Exists(keys, one => one.LocksAll);
        part.WritesAll = Array.Exists(keys, one => one.WritesAll);
        part.Written.AddRange(keys.SelectMany(one => one.Written).Where(written.Add));
        part.Read.AddRange(keys.SelectMany(one => one.Read).Where(written.Add));
        return new LockRequest
        {
            Shard = shard,
            Part = part,
            Kind = Array.Exists(keys, one => one.ReceivesValue) ? LockKind.Grow : _kind,
            Unawaited = { keys.SelectMany(one => one.Unawaited).Distinct() },
            WatchLinks = { keys.SelectMany(one => one.WatchLinks) },
            Probes = { shard == _self ? [] : ProbesAt(shard).Select(probe => probe.ToMessage()) },
            RuleUse = _requests.Max(wait => wait.Plan.RuleUse),
            WantsTime = _clock is not null,
            UndoesProbes = CallsAt(shard).Any(),
        };
    }

    /// <summary>The calls come last, because they may write.</summary>
    private IEnumerable<ShardCommand> ProbesAt(string shard) =>
        _requests.SelectMany(wait => wait.Plan.Shards[shard].Probes).Concat(CallsAt(shard));

    private IEnumerable<ShardCommand> CallsAt(string shard) => _requests.SelectMany(wait => wait.Plan.Calls?.ProbesAt(shard) ?? []);

    private void Ask(string shard, bool isLast)
    {
        if (shard == _self)
        {
            LockHere(_server.UnixMs);
            return;
        }

        // The last shard of a round that only reads keeps no lock: all others are held at the moment at which it reads.
        _wanted[shard].IsLast = isLast;
        _wanted[shard].Part.UnixMs = _clock?.TimeAt(shard) ?? 0;
        _askedAtMs[shard] = _server.MonotonicMs;
        long sentAtUnixMs = _server.UnixMs;
        _roundSteps.Call(shard, "LOCK", _wanted[shard], reply => OnAnswer(shard, reply, sentAtUnixMs));
    }

    private void LockHere(long nowMs)
    {
        if (_isOver)
        {
            return;
        }

        LockRequest request = _wanted[_self];
        if ((NeedsSilentShard ? RoundErrors.NoAnswer : _lockAdmission.FindRefusal(request, nowMs)) is { } refusal)
        {
            Fail(refusal);
            return;
        }

        switch (_locks.StateOf(request.Part, _isExtension))
        {
            case LockState.Stuck:
                Fail(RoundErrors.Stuck);
                break;
            case LockState.Held when _isExtension:
                Fail(RoundErrors.Locked);
                break;
            case LockState.Held:
                _roundStatistics.LockWaits++;
                _locks.Wait(LockHere, request.Part.LocksAll);
                _locks.Reserve(request.Part);
                break;
            default:
                _local = _locks.Take(request.Part);
                _clock?.Observe(_self, nowMs, nowMs, nowMs);
                Advance();
                break;
        }
    }

    private void OnAnswer(string shard, RespValue? reply, long sentAtUnixMs)
    {
        _askedAtMs.Remove(shard);
        _slow.Remove(shard);
        bool isGranted = reply is { IsError: false, IsNull: false };
        if (isGranted && !(_kind == LockKind.Read && _wanted[shard].IsLast) && !_granted.Contains(shard))
        {
            _granted.Add(shard);
        }

        if (_isOver)
        {
            _granted.FindAll(granted => granted == shard).ForEach(Unlock);
        }
        else if (isGranted)
        {
            if (_clock is not null)
            {
                _probedAtMs[shard] = long.Parse(reply![0].Bytes, CultureInfo.InvariantCulture);
                _clock.Observe(shard, _probedAtMs[shard], sentAtUnixMs, _server.UnixMs);
            }

            foreach ((ShardCommand probe, RespValue answer) in ProbesAt(shard).Zip(reply!.Items.Skip(_clock is null ? 0 : 1)))
            {
                probe.Reply = answer.Bytes;
            }

            CountAnswer();
        }
        else
        {
            // A transaction with WATCH has a round of its own. Its next dispatch replies with null.
            _requests[0].Session.Watched.IsDirty |= reply is { IsNull: true } && _requests[0].IsCurrent;
            Fail(reply is null ? RoundErrors.NoAnswer : reply.IsNull ? RoundErrors.Unavailable : new TypedError(reply.ErrorKind, reply.Text));
        }
    }

    /// <summary>The locks of reads are not replicated, so each shard must confirm that it has kept them until all shards had read.</summary>
    private void ValidateReads()
    {
        string[] holders = [.. _granted];
        _granted.Clear();
        _awaited = holders.Length;
        foreach (string shard in holders)
        {
            _roundSteps.Call(shard, "UNLOCK", new RoundList { Rounds = { _id } }, reply =>
            {
                if (reply is { IsError: false, Integer: 1 })
                {
                    CountAnswer();
                }
                else
                {
                    Fail(RoundErrors.Unavailable);
                }
            });
        }
    }

    private void CountAnswer()
    {
        if (--_awaited == 0 && !_isOver)
        {
            Advance();
        }
    }

    /// <summary>If this is lost, the shard asks what has become of the round.</summary>
    private void Unlock(string shard) => _roundSteps.Call(shard, "UNLOCK", new RoundList { Rounds = { _id } }, static _ => { });
}
