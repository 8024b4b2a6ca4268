using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;

namespace AkkaKv.Commands.Search;

/// <summary>
/// Runs search queries. A query that is not done after its first time slice blocks its session, and takes turns with other queries as a job of
/// <c>BackgroundWork</c>.
/// </summary>
internal sealed class QueryScheduler(CommandEngine engine)
{
    /// <summary>The maximum number of queries that run interleaved. Further queries wait unstarted, so that their memory does not add up.</summary>
    public const int RunningMax = 32;

    // The lower and upper bounds of the memory limit for running search queries, which is otherwise a quarter of maxmemory. Search cursors have a separate
    // limit of the same size.
    private const long MemoryBytesMin = 16 * 1024 * 1024;
    private const long MemoryBytesMax = 512 * 1024 * 1024;

    private const long HalfCloseGraceNanoseconds = 1_000_000_000;
    private const long FirstSliceNanoseconds = 500_000;
    private const long NanosecondsPerMs = 1_000_000;

    private readonly LinkedList<ClientSession> _running = [];
    private readonly LinkedList<ClientSession> _queued = [];

    // A reply can be far larger than its rows, because it repeats the names of the fields in each.
    private readonly SharedQueryMemoryBudget _replies = new();
    private bool _hasFinished;

    /// <summary>The memory for the rows and groups of all running queries. It does not count towards maxmemory, so that a query evicts no keys.</summary>
    public SharedQueryMemoryBudget Memory { get; } = new();

    /// <summary>The bytes of all running queries, with their unfinished replies.</summary>
    public long HeldBytes => Memory.Bytes + _replies.Bytes;

    /// <summary>Adapts the memory limits to maxmemory, and to what the data leave of the machine's memory.</summary>
    public void UpdateLimits(CommandContext context)
    {
        long maxMemory = engine.Settings.MaxMemory;
        long share = maxMemory == 0 ? MemoryBytesMax : Math.Clamp(maxMemory / 4, MemoryBytesMin, MemoryBytesMax);
        long available = engine.Settings.MemoryBudget.QueryBytesMax;
        engine.Indexes.Cursors.BytesLimit = share;
        Memory.BytesMax = Math.Min(share, available / 2);
        _replies.BytesMax = Math.Min(2 * share, available - Memory.BytesMax);
        context.AddedReplies.ExemptBytesMax = _replies.BytesMax;
    }

    /// <summary>
    /// Runs a search query and replies to its command, either at once or after further time slices. Inside a transaction or script, the query always runs to
    /// completion at once, because nothing else may run in between.
    /// </summary>
    /// <param name="context">The context of the search command.</param>
    /// <param name="entry">The search index that the query reads, which must be fully built before the query starts; null if the query reads no index.</param>
    /// <param name="timeoutMs">The query's timeout in milliseconds; 0 for no limit, null for the server's setting.</param>
    /// <param name="steps">The query's steps. They must not use <paramref name="context"/>, which may belong to another command by the time they run.</param>
    public void Run(CommandContext context, SearchIndexCatalogEntry? entry, long? timeoutMs, QuerySteps steps)
    {
        context.Effects.ShowTentativeChanges();
        engine.Indexes.Updates.CatchUp(context.NowMs);
        UpdateLimits(context);
        long now = engine.Server.TimestampNanoseconds;
        long limitMs = timeoutMs ?? engine.Settings.Get(Setting.SearchTimeoutMs);
        var query = new RunningQuery(entry, steps, context.Session, _replies, context.AddedReplies)
        {
            OrdinaryBytes = AddedReplies.OrdinaryBytes(context.IsInTransaction),
            DeadlineNanoseconds = limitMs is <= 0 or > int.MaxValue ? long.MaxValue : now + (limitMs * NanosecondsPerMs),
        };
        bool isFull = context.MayWait && _running.Count >= RunningMax;
        for (long until = context.MayWait ? now + FirstSliceNanoseconds : long.MaxValue; now < until; now = engine.Server.TimestampNanoseconds)
        {
            if (now >= query.DeadlineNanoseconds)
            {
                query.TimeOut();
                return;
            }

            if (query.Advance(context.NowMs))
            {
                return;
            }
        }

        // Enforce the limit on running queries only after this query's first time slice, so that a short query never has to queue behind long ones.
        if (isFull)
        {
            query.Reset();
        }

        engine.Waiting.Block(context.Session, new BlockedByQuery(this, query, context.Row, new OwnedRequestArguments(context.Args))
        {
            DeadlineMs = long.MaxValue,
            SchedulerNode = (isFull ? _queued : _running).AddLast(context.Session),
        });
        engine.BackgroundWork.Wake();
        engine.Turns.RequestTurn();
    }

    /// <summary>Returns the scope for a search query that covers all hash slots.</summary>
    public QueryExecutionContext ScopeOf(ReplyWriter reply, long nowMs) =>
        new() { NowMs = nowMs, Reply = reply, Memory = Memory, ReadClockMs = () => (double)engine.Server.TimestampNanoseconds / NanosecondsPerMs };

    /// <summary>Runs one step of one pending query; false if no query is pending.</summary>
    public bool RunSome(long nowMs)
    {
        if (_running.First is not { } turn)
        {
            return false;
        }

        _running.Remove(turn);
        _running.AddLast(turn);
        Advance(turn.Value, nowMs);
        return true;
    }

    /// <summary>Fails the queries that timed out before they started.</summary>
    public void Cron(long nowMs)
    {
        for (LinkedListNode<ClientSession>? turn = _queued.First, next; turn is not null; turn = next)
        {
            next = turn.Next;
            if (engine.Server.TimestampNanoseconds >= QueryOf(turn.Value).DeadlineNanoseconds)
            {
                Advance(turn.Value, nowMs);
            }
        }
    }

    /// <summary>Whether a query of an index is running or waits for its turn.</summary>
    public bool Uses(SearchIndexCatalogEntry entry) => _running.Concat(_queued).Any(session => QueryOf(session).Entry == entry);

    /// <summary>Whether any waiting search query has been answered since this method was last called.</summary>
    public bool TakeHasFinished()
    {
        bool hasFinished = _hasFinished;
        _hasFinished = false;
        return hasFinished;
    }

    /// <summary>
    /// Makes the running queries on a search index release it and start over on the index that replaces it. Call this before the old index is freed.
    /// </summary>
    public void Restart(SearchIndexCatalogEntry entry)
    {
        foreach (RunningQuery query in _running.Select(QueryOf).Where(query => query.Entry == entry))
        {
            query.Reset();
        }
    }

    /// <summary>
    /// Limits a search query to one more second once its client has closed its sending side of the connection. Such a client may be gone, or may still be
    /// reading, as <c>nc</c> does.
    /// </summary>
    public void HandleHalfClose(BlockedByQuery blocked) =>
        blocked.Query.DeadlineNanoseconds = Math.Min(blocked.Query.DeadlineNanoseconds, engine.Server.TimestampNanoseconds + HalfCloseGraceNanoseconds);

    /// <summary>Removes a search query from the scheduler when its client is no longer blocked on it, whether or not the query was answered.</summary>
    public void Forget(BlockedByQuery blocked)
    {
        blocked.Query.Reset();
        blocked.SchedulerNode!.List!.Remove(blocked.SchedulerNode);
        if (_running.Count < RunningMax && _queued.First is { } next)
        {
            _queued.Remove(next);
            _running.AddLast(next);
        }
    }

    private static RunningQuery QueryOf(ClientSession session) => ((BlockedByQuery)session.Blocked!).Query;

    private void Advance(ClientSession session, long nowMs)
    {
        var blocked = (BlockedByQuery)session.Blocked!;
        (long replied, int errors) = (session.Output.Length, session.Reply.ErrorCount);
        long started = engine.Server.TimestampNanoseconds;
        bool isAnswered = true;
        AddedReplies.ForgetSent(session);
        try
        {
            if (started >= blocked.Query.DeadlineNanoseconds)
            {
                blocked.Query.TimeOut();
            }
            else
            {
                isAnswered = blocked.Query.Advance(nowMs);
            }
        }
        catch (QueryRestartException)
        {
            engine.Waiting.HoldBack(session, blocked.Request);
            engine.Waiting.SlotsDecided();
            _hasFinished = true;
            return;
        }
        catch (Exception e)
        {
            // Catch every exception: a bug in one query must not affect the unrelated client whose requests the engine is currently processing.
            engine.Server.Log(3, $"A query failed inside the server; its client is disconnected: {e}");
            engine.Closing.Abort(session, "an internal error occurred");
            engine.Waiting.Remove(session);
            return;
        }

        blocked.Nanoseconds += engine.Server.TimestampNanoseconds - started;
        if (isAnswered)
        {
            Finish(session, blocked, session.Output.Length - replied, failed: session.Reply.ErrorCount > errors, nowMs);
        }
    }

    private void Finish(ClientSession session, BlockedByQuery blocked, long replyBytes, bool failed, long nowMs)
    {
        if (failed)
        {
            engine.Statistics.RecordError(session.Reply.LastErrorCode);
        }

        RequestArguments request = blocked.Request.View;
        session.Traffic.ReplyBytes += replyBytes;
        engine.Calls.RecordCompletedCall(
            session, blocked.Row, request, new CommandCallCost(blocked.Nanoseconds, CommandCallCost.SizeOf(request), replyBytes), failed, nowMs);
        engine.Waiting.Finish(session);
        _hasFinished = true;
    }
}
