using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Discards the run of a request whose script reaches an undeclared key of another shard, and begins the request again in a round that has the key. A request
/// whose declared keys are all here runs in place, and can be discarded only until its first effect. A <see cref="TentativeRun"/> can always be discarded.
/// </summary>
internal sealed class ScriptRestarts(CommandEngine engine, CrossShardTransactions parts, RequestDispatcher dispatcher)
{
    public const string Remedy = "Declare the key in KEYS, give the keys a common hash tag, or add a placement rule for their prefix";

    /// <summary>A script needs one run for each key whose name it finds in a key of another shard. One that makes names up would run for ever.</summary>
    private const int RunsMax = 32;

    /// <summary>A round that only reads cannot keep its locks from one run to the next. After so many runs it locks like one that writes.</summary>
    private const int UnlockedRunsMax = 3;

    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    // The request that is running in place: its transaction, where its reply begins, and what it has missed.
    private Transaction? _transaction;
    private long _replyStart;
    private UndeclaredKeys? _missed;

    /// <summary>The reply to a call of a run that is being discarded. No client sees it.</summary>
    public static ReadOnlySpan<byte> DiscardedReply => "-ERR The script begins again\r\n"u8;

    /// <summary>The run on copies that is in progress.</summary>
    public TentativeRun? Tentative { get; set; }

    /// <summary>Whether a request is running in place, and none of its scripts has had an effect yet.</summary>
    public bool MayDiscard { get; set; }

    public bool IsDiscarded => _missed is not null || Tentative is { IsDiscarded: true };

    /// <summary>Whether the running script must end at once.</summary>
    public bool MustStop => _missed is not null || Tentative is { MustStop: true };

    public static bool NeedsLastingLocks(UndeclaredKeys? missed) => missed?.Runs >= UnlockedRunsMax;

    /// <summary>Runs a script or an EXEC in place, and hands it to a round if it is discarded.</summary>
    public ExecutionResult Execute(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        bool hasScript = row != engine.ExecRow || (session.Transaction?.AnyFlags & CommandFlags.RunsScript) > 0;
        if (!hasScript || !parts.Coordinates(session) || engine.Cluster!.OwnsAll)
        {
            return dispatcher.Runner.Execute(session, row, request, nowMs);
        }

        (Transaction? transaction, int database) = (session.Transaction, session.DatabaseIndex);
        WatchedKey[] watched = transaction is null ? [] : [.. session.Watched.Keys];
        (MayDiscard, _transaction, _replyStart) = (true, transaction, session.Output.Length);
        UndeclaredKeys missed;
        try
        {
            ExecutionResult result = dispatcher.Runner.Execute(session, row, request, nowMs);
            if (_missed is null || result == ExecutionResult.Close)
            {
                return result;
            }

            missed = _missed;
        }
        finally
        {
            (MayDiscard, _transaction, _missed) = (false, null, null);
        }

        // EXEC has found the watched keys unchanged, and nothing was written since.
        (session.Transaction, session.DatabaseIndex) = (transaction, database);
        foreach (WatchedKey key in watched)
        {
            engine.WatchedKeys.Watch(session, engine.Store[key.Database], key.Key, nowMs);
        }

        if (session.Link!.AloneRequest != session.Link.Number)
        {
            return dispatcher.Rejections.Reject(session, row, CommonErrorReplies.MustRunAlone);
        }

        parts.Statistics.Retries++;
        return parts.Submit(session, row, request, new CrossShardPlanner(engine, session, missed).Plan(row, request), nowMs);
    }

    /// <summary>After a refused call: discards the request if it runs in place, has had no effect, and the call has keys of other shards.</summary>
    public bool TryDiscard(CommandRow row, in RequestArguments request, int database)
    {
        // A node that has no slot map yet cannot tell which shards to involve, so the refusal stands.
        if (engine.Cluster?.NewestMap is null)
        {
            return false;
        }

        if (!MayDiscard || _transaction?.Commands.Take(dispatcher.Runner.QueuedIndex).All(queued => HasNoEffect(queued.Row)) == false)
        {
            return false;
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys, withChannels: true);
        foreach ((int position, _) in _keys)
        {
            if (!engine.Owns(request[position]))
            {
                (_missed ??= new UndeclaredKeys()).Keys.Add(request[position].ToArray());
            }
        }

        _missed?.Databases.UnionWith(ClientCommand.DatabasesOf(row, request, database, engine.Store.DatabaseCount));
        return _missed is not null;
    }

    /// <summary>Called after each command of a transaction. If the transaction is discarded, takes its replies back and returns true.</summary>
    public bool EndsTransaction(ClientSession session)
    {
        if (_missed is not null)
        {
            session.Output.Truncate(_replyStart);
        }

        return _missed is not null;
    }

    /// <summary>
    /// Begins a request again after its <see cref="TentativeRun"/>. Returns it if its round should keep its locks and add the missed keys; otherwise the
    /// request is dispatched anew. Without those locks, the counter or list from which a script takes a key's name could change before every run.
    /// </summary>
    public BlockedOnShards? Repeat(BlockedOnShards wait, UndeclaredKeys missed)
    {
        if (!wait.IsCurrent)
        {
            return null;
        }

        if (wait.Plan.Undeclared is { } earlier)
        {
            missed.Add(earlier);
        }

        parts.Statistics.Retries++;
        BlockedOnShards next = wait with { Plan = new CrossShardPlanner(engine, wait.Session, missed).Plan(wait.Plan.Row, wait.Request.View) };
        engine.Waiting.Remove(wait.Session);
        wait.Session.Blocked = next;
        engine.Waiting.Add(wait.Session);
        if (missed.Runs >= RunsMax)
        {
            next.Error = $"ERR Script still reached a further undeclared key in its run {RunsMax}, and nothing was executed: "
                + $"'{CommonErrorReplies.Shown(missed.Keys.LastOrDefault([]))}' is on another shard. {Remedy}";
        }
        else if (wait.Plan.Kind != LockKind.Read && next.Plan.Shards.Keys.ToHashSet().IsSupersetOf(wait.Plan.Shards.Keys))
        {
            return next;
        }

        parts.Resume(next);
        return null;
    }

    /// <summary>The effects of scripts end <see cref="MayDiscard"/>.</summary>
    private static bool HasNoEffect(CommandRow row) => row.IsPlainRead || row.Has(CommandFlags.RunsScript) || row.Name is "select" or "unwatch";
}
