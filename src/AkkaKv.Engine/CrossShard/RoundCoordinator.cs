using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Groups this master's requests across shards into rounds, and repeats those whose round has failed.</summary>
internal sealed class RoundCoordinator(
    IServerControl server, OtherShards otherShards, CrossShardStatistics roundStatistics, RoundSteps roundSteps, RoundRecords roundRecords,
    LockAdmission lockAdmission, PopWaiters pops, LockingRound.Factory createLockingRound, CommittingRound.Factory createCommittingRound)
{
    /// <summary>After this long the router gets an error, and repeats the request itself.</summary>
    private const long RetryMaxMs = 1_000;

    private const int PauseMaxMs = 50;

    private readonly Dictionary<(string Shards, LockKind Kind, RoundSharing Sharing), RoundLane> _lanes = [];
    private readonly Dictionary<long, LockingRound> _locking = [];
    private readonly Dictionary<long, CommittingRound> _committing = [];
    private bool _isAdvanceDue;

    /// <summary>Whether a decided round has no <see cref="CommittingRound"/>, as after a promotion.</summary>
    public bool HasOrphans => roundRecords.Decided.Count > _committing.Count;

    /// <summary>Whether a round has executed its part here, and has yet to tell the other shards.</summary>
    public bool HasUnannounced => HasOrphans || _committing.Values.Any(round => !round.IsConfirmed);

    public bool IsLocking => _locking.Count > 0;

    public bool IsActive(long round) => _locking.ContainsKey(round) || roundRecords.Decided.ContainsKey(round);

    public void Submit(BlockedOnShards wait)
    {
        var name = (string.Join('\n', wait.Plan.Shards.Keys), wait.Plan.Kind, Sharing: wait.IsAlone ? RoundSharing.None : wait.Plan.Sharing);
        if (!_lanes.TryGetValue(name, out RoundLane? lane))
        {
            _lanes[name] = lane = new RoundLane(name.Sharing);
        }

        lane.Waiting.Enqueue(wait);
        roundSteps.IsDue = true;
    }

    /// <summary>Starts the rounds that may start. Call it outside of any command.</summary>
    public void Advance()
    {
        if (HasOrphans && lockAdmission.MayFinish)
        {
            foreach (RoundDecided decided in roundRecords.Decided.Values.Where(round => !_committing.ContainsKey(round.Round)).ToArray())
            {
                Commit(decided, clients: [], onAnswered: null);
            }
        }

        foreach ((var name, RoundLane lane) in _lanes)
        {
            while (lane.TryStart(server.MonotonicMs) is { } batch)
            {
                Begin(lane, batch, isOrdered: false);
            }

            if (lane.IsIdle)
            {
                _lanes.Remove(name);
            }
            else if (lane.Waiting.Count > 0)
            {
                AdvanceLater();
            }
        }
    }

    public void Cron()
    {
        Array.ForEach([.. _locking.Values], round => round.Cron());
        Array.ForEach([.. _committing.Values], round => round.Cron());
    }

    /// <summary>Gives up all rounds, because this node is no longer the master. Its successor finishes those that a majority knows.</summary>
    public void Abandon()
    {
        Array.ForEach([.. _locking.Values], round => round.Fail(RoundErrors.Unavailable));
        Array.ForEach([.. _committing.Values], round => round.Abandon());
        _committing.Clear();
    }

    /// <summary>Dispatches a request again, after a pause that grows with its failures.</summary>
    public void Retry(BlockedOnShards wait, TypedError error)
    {
        if (!wait.IsCurrent)
        {
            return;
        }

        roundStatistics.Retries++;
        wait.FailingSinceMs ??= server.MonotonicMs;
        long pauseMs = Math.Min(PauseMaxMs, 1 << Math.Min(wait.Failures++, PauseMaxMs / 8));
        if (wait.Plan.IsBundle)
        {
            (wait.Error, pauseMs) = (error, 0);
        }
        else if (error.Code is "SLOWED")
        {
            // Like a write that is held back at its own shard, it waits without a deadline.
            wait.FailingSinceMs = null;
        }
        else if (error.Code is "LINKED" && wait.Plan.RuleUse != RuleUse.None)
        {
            (wait.Plan.Undeclared ??= new UndeclaredKeys()).FollowsRules = true;
        }
        else if (error.Code is "OOM" && wait.Plan is { IsTransaction: false, Commands: [ScriptPlan { LacksMemory: false }] })
        {
            (wait.Plan.Undeclared ??= new UndeclaredKeys()).LacksMemory = true;
        }
        else if (RoundErrors.IsFinal(error) || error.Kind == ErrorKind.WatchEnded
            || (wait.PopDeadlineMs is null && server.MonotonicMs - wait.FailingSinceMs >= RetryMaxMs))
        {
            (wait.Error, pauseMs) = (RoundErrors.IsFinal(error) || error.Kind.IsOfTransaction() ? error : RoundErrors.Unavailable, 0);
        }

        // Workers take an error of a blocking pop for fatal, so it is tried until its own timeout.
        BlockedOnShards paused = wait is { PopDeadlineMs: not null, Error: null } ? pops.Park(wait) : wait;
        otherShards.Peers!.Later(pauseMs, () => roundSteps.Resume(paused));
    }

    /// <summary>Looks at the lanes again when their running rounds count as slow.</summary>
    private void AdvanceLater()
    {
        if (!_isAdvanceDue)
        {
            _isAdvanceDue = true;
            otherShards.Peers!.Later(RoundLane.PatienceMs, () => (_isAdvanceDue, roundSteps.IsDue) = (false, true));
        }
    }

    private void Begin(RoundLane lane, List<BlockedOnShards> batch, bool isOrdered, LockingRound? former = null)
    {
        long id = former?.Id ?? NewRoundId();
        var round = _locking[id] = createLockingRound(id, [.. batch], isOrdered, error => OnLockingEnded(id, lane, batch, error), former);
        round.Advance();
    }

    /// <summary>Ends a round's first phase, in which it holds all its locks unless there is an <paramref name="error"/>.</summary>
    private void OnLockingEnded(long id, RoundLane lane, List<BlockedOnShards> batch, TypedError? error)
    {
        _locking.Remove(id, out LockingRound? round);
        if (error is { Code: "LOCKED" })
        {
            roundStatistics.Retries++;
            Begin(lane, batch, isOrdered: true);
        }
        else if (error is not null)
        {
            bool isStuck = error.Kind == ErrorKind.StuckLock;
            batch.ForEach(wait => wait.IsAlone |= isStuck);
            batch.ForEach(wait => wait.IsAlone |= error.Code is "LINKED" && wait.Plan.RuleUse == RuleUse.None);
            batch.ForEach(wait => Retry(wait, error));

            // The waiting requests need the same shards. One after the other, their timeouts would add up.
            while (ReferenceEquals(error, RoundErrors.NoAnswer) && lane.Waiting.TryDequeue(out BlockedOnShards? wait))
            {
                Retry(wait, error);
            }

            Leave(lane, batch);
        }
        else if (round!.Decide() is var (decided, clients))
        {
            Commit(decided, clients, () => Leave(lane, batch));
        }
        else if (round.Repeated.Count > 0)
        {
            batch.Clear();
            batch.AddRange(round.Repeated);
            Begin(lane, batch, isOrdered: false, round);
        }
        else
        {
            Leave(lane, batch);
        }
    }

    private void Commit(RoundDecided decided, List<BlockedOnShards> clients, Action? onAnswered) =>
        (_committing[decided.Round] = createCommittingRound(decided, clients, onAnswered, OnFinished)).Confirm();

    private long NewRoundId()
    {
        Span<byte> random = stackalloc byte[sizeof(long)];
        server.FillRandom(random);
        return BitConverter.ToInt64(random);
    }

    private void OnFinished(long round) => _committing.Remove(round);

    private void Leave(RoundLane lane, List<BlockedOnShards> batch)
    {
        lane.Leave(batch);
        roundSteps.IsDue = true;
    }
}
