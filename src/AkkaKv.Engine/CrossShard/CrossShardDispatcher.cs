using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Checks;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.CrossShard;

/// <summary>Hands a request to a round if it needs other shards, and makes it wait if one of its keys is locked.</summary>
internal sealed class CrossShardDispatcher(
    KeyValueStore store, IReplicationControl replication, RunningRequest running, ShardScope scope, OtherShards otherShards, KeyLocks locks,
    WatchedKeys watchedKeys, BlockedSessions waiting, LockedKeyCheck keyCheck, CommandRunner runner, ScriptAttempt attempt, RequestRejections rejections,
    CrossShardStatistics roundStatistics, CrossShardPlanner.Factory createPlanner, BundleAdmission bundles,
    RoundCoordinator coordinator, RuleAdmission rules)
{
    /// <summary>Whether the dispatcher must call <see cref="Dispatch"/>.</summary>
    public bool NeedsAttention => running.MaySpanShards || Resumed is not null || (otherShards.Peers is not null && locks.Any);

    /// <summary>The former attempt of the request that is being dispatched.</summary>
    public BlockedOnShards? Resumed { get; set; }

    /// <summary>Whether the dispatcher must call <see cref="Dispatch"/> because of a rule of a time series.</summary>
    public bool FollowsRule(ClientSession session, CommandRow row, in RequestArguments request) =>
        otherShards.Peers is not null && rules.NeedsRound(session, row, request);

    /// <summary>Takes over a request that needs other shards or a locked key. Returns null if it can run here now.</summary>
    public ExecutionResult? Dispatch(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        RequestPlan? former = Resumed?.Session == session ? Resumed.Plan : null;
        UndeclaredKeys? undeclared = former?.Undeclared;
        if (rules.NeedsRound(session, row, request))
        {
            (undeclared ??= new UndeclaredKeys()).FollowsRules = true;
        }

        bool maySpan = (running.MaySpanShards || undeclared is not null) && otherShards.Coordinates(session);
        running.MaySpanShards = false;
        if (session is not { Kind: SessionKind.Normal, Import: null } || replication.IsReplica || IsDoomed(session, row, nowMs))
        {
            return null;
        }

        if (maySpan && createPlanner(session, undeclared, former?.Calls).Plan(row, request) is { NeedsRound: true } plan)
        {
            return Submit(session, row, request, plan, nowMs);
        }

        switch (keyCheck.StateOf(session, row, request, out bool needsAll))
        {
            case LockState.Free:
                return null;
            case LockState.Held:
                return AwaitLocks(session, row, request, needsAll);
            default:
                return rejections.Reject(session, row, LockedKeyCheck.Stuck);
        }
    }

    /// <summary>Hands a piece of a pipeline to a round, or refuses it; see <see cref="BundleAdmission"/>. It gets only one attempt.</summary>
    public ExecutionResult DispatchBundle(ClientSession session, in RequestArguments request, long nowMs)
    {
        BlockedOnShards? former = Resumed?.Session == session ? Resumed : null;
        if (former?.Error is null && bundles.TryPlan(session, request, former?.Plan) is { } plan)
        {
            return Submit(session, plan.Row, request, plan, nowMs);
        }

        session.Reply.NullArray();
        return ExecutionResult.Continue;
    }

    /// <summary>Runs a script or an EXEC in place, and lets it begin again if it is undone: in a round, after a wait, or by its client.</summary>
    public ExecutionResult ExecuteInPlace(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        bool hasScript = row != KnownCommands.Exec || (session.Transaction?.AnyFlags & CommandFlags.RunsScript) > 0;
        bool mayReachOtherShards = otherShards.Coordinates(session) && !scope.Cluster!.OwnsAll;
        bool mayHaveToWait = attempt.LocalObstacle != ScriptObstacle.None && session is { Kind: SessionKind.Normal, Import: null } && !replication.IsReplica;
        bool awaitsLevel = otherShards.AwaitsLevel(session);
        bool isSplitting = scope.Cluster is { OwnsAll: true, OwnMove: not null } && otherShards.FollowRules && otherShards.Coordinates(session);
        if (!hasScript || !(mayReachOtherShards || isSplitting || mayHaveToWait || awaitsLevel))
        {
            return runner.Execute(session, row, request, nowMs);
        }

        (Transaction? transaction, int database) = (session.Transaction, session.DatabaseIndex);
        WatchedKey[] watched = transaction is null ? [] : [.. session.Watched.Keys];
        var login = new SessionLogin(session);
        attempt.BeginInPlace(session, mayReachOtherShards, awaitsLevel, nowMs);
        attempt.IsSplitting = isSplitting;
        ScriptObstacle obstacle;
        UndeclaredKeys? missed;
        try
        {
            ExecutionResult result = runner.Execute(session, row, request, nowMs);
            if (!attempt.IsDiscarded || result == ExecutionResult.Close)
            {
                return result;
            }

            (obstacle, missed) = (attempt.Obstacle, attempt.Missed);
        }
        finally
        {
            attempt.EndInPlace();
        }

        login.Restore(session);

        // EXEC has found the watched keys unchanged, and nothing was written since.
        (session.Transaction, session.DatabaseIndex) = (transaction, database);
        foreach (WatchedKey key in watched)
        {
            watchedKeys.Watch(session, store[key.Database], key.Key, nowMs);
        }

        return obstacle switch
        {
            ScriptObstacle.MovingSlot => waiting.Postpone(session, new BlockedBySlotMove(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue }),
            ScriptObstacle.ClosedPrefix => rejections.Reject(session, row, SlotOwnershipCheck.Closed),
            ScriptObstacle.HeldKey or ScriptObstacle.HeldLocks => AwaitLocks(session, row, request, needsAll: obstacle == ScriptObstacle.HeldLocks),
            ScriptObstacle.StuckLock => rejections.Reject(session, row, LockedKeyCheck.Stuck),
            ScriptObstacle.UnknownSlots => rejections.Reject(session, row, SlotOwnershipCheck.NotKnown),
            _ => RepeatInRound(session, row, request, missed ?? new UndeclaredKeys(), nowMs),
        };
    }

    /// <summary>Runs a stage of a query by labels, and repeats it in a round if it needs the open bucket of a series in another slot.</summary>
    public ExecutionResult ExecuteStage(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        long replyStart = session.Output.Length;
        running.NeedsOneShard = false;
        ExecutionResult result = runner.Execute(session, row, request, nowMs);
        if (!running.NeedsOneShard || result != ExecutionResult.Continue || !otherShards.Coordinates(session))
        {
            return result;
        }

        session.Output.Truncate(replyStart);
        return Submit(session, row, request, createPlanner(session, new UndeclaredKeys { FollowsRules = true }, calls: null).Plan(row, request), nowMs);
    }

    private ExecutionResult AwaitLocks(ClientSession session, CommandRow row, in RequestArguments request, bool needsAll)
    {
        roundStatistics.LockWaits++;
        keyCheck.Reserve(session, row, request);
        return waiting.Postpone(session, keyCheck.Wait(session, request, needsAll));
    }

    private ExecutionResult RepeatInRound(ClientSession session, CommandRow row, in RequestArguments request, UndeclaredKeys missed, long nowMs)
    {
        if (session.Link!.AloneRequest != session.Link.Number)
        {
            return rejections.Reject(session, row, CommonErrorReplies.MustRunAlone);
        }

        roundStatistics.Retries++;
        return Submit(session, row, request, createPlanner(session, missed, calls: null).Plan(row, request), nowMs);
    }

    /// <summary>Blocks a client until a round has answered its request.</summary>
    private ExecutionResult Submit(ClientSession session, CommandRow row, in RequestArguments request, RequestPlan plan, long nowMs)
    {
        BlockedOnShards? former = Resumed?.Session == session ? Resumed : null;
        if ((plan.Refusal is { } refusal ? new TypedError(ErrorKind.NotExecuted, refusal) : former?.Error) is { } error)
        {
            return rejections.Reject(session, row, Encoding.UTF8.GetBytes(error.Text), error.Kind);
        }

        if (plan is { IsTransaction: false, Commands: [PopPlan pop] } && pop.FindShortcut(store, scope, locks, nowMs) is { } firstKeyOnly)
        {
            return runner.Execute(session, row, firstKeyOnly.View, nowMs);
        }

        var wait = new BlockedOnShards(session, new OwnedRequestArguments(request), plan)
        {
            DeadlineMs = long.MaxValue,
            Failures = former?.Failures ?? 0,
            FailingSinceMs = former?.FailingSinceMs,
            IsAlone = former?.IsAlone ?? false,
            PopDeadlineMs = former is { IsParked: true } ? former.DeadlineMs : former?.PopDeadlineMs ?? plan.FindDeadline(nowMs),
        };
        coordinator.Submit(wait);
        return waiting.Postpone(session, wait);
    }

    /// <summary>Whether the request is an EXEC that will execute nothing.</summary>
    private bool IsDoomed(ClientSession session, CommandRow row, long nowMs) => row == KnownCommands.Exec
        && (session.Transaction is null or { IsBroken: true } || session.Watched.IsDirty || WatchedKeys.HasExpired(session, store, nowMs));
}
