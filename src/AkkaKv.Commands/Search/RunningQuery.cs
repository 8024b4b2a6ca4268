using System.Globalization;
using AkkaKv.Definitions;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Execution;

namespace AkkaKv.Commands.Search;

/// <summary>
/// Creates a search query's work as a sequence of short steps, between which other requests can run. Called once the search index is fully built, and again if
/// the index is replaced while the query runs.
/// </summary>
/// <param name="reply">The writer for the query's reply; it is empty each time the query starts.</param>
/// <param name="nowMs">The current time in Unix milliseconds.</param>
internal delegate IEnumerable<WorkYieldPoint> QuerySteps(ReplyWriter reply, long nowMs);

/// <summary>A query in progress: it waits for its index, runs its steps, and buffers its reply until that is complete.</summary>
/// <param name="entry">The index that the query reads; null if it reads no index.</param>
/// <param name="steps">Creates the query's steps.</param>
/// <param name="session">The query's client.</param>
/// <param name="replies">The memory for the unfinished replies of all queries.</param>
/// <param name="added">Counts the finished reply until it is sent.</param>
internal sealed class RunningQuery(SearchIndexCatalogEntry? entry, QuerySteps steps, ClientSession session, SharedQueryMemoryBudget replies, AddedReplies added)
{
    private const string TimeoutError = "Timeout limit was reached";

    private readonly ReplyWriter _reply = new(new OutputBuffer())
    {
        RespVersion = session.Reply.RespVersion,
        ShortestDoubles = session.Reply.ShortestDoubles,
    };

    private readonly SharedQueryMemoryBudget.QueryMemoryReservation _replyMemory = new(replies);
    private IEnumerator<WorkYieldPoint>? _steps;

    public SearchIndexCatalogEntry? Entry => entry;

    /// <summary>When the query times out, in nanoseconds of the monotonic clock.</summary>
    public required long DeadlineNanoseconds { get; set; }

    /// <summary>A reply up to this size is never refused for the session's earlier replies.</summary>
    public required long OrdinaryBytes { get; init; }

    /// <summary>Runs one step of the query. Returns true once the client has its reply, which may be an error.</summary>
    public bool Advance(long nowMs)
    {
        try
        {
            bool hasMore = TakeStep(nowMs);
            RequireRoomBesideEarlierReplies();
            if (hasMore)
            {
                _replyMemory.Resize(_reply.Output.Length);
                return false;
            }

            if (!session.Reply.Muted)
            {
                long bytes = _reply.Output.Length;
                _reply.Output.MoveTo(session.Output);
                added.Add(session, bytes > AddedReplies.SmallBytes ? bytes : 0);
            }

            Reset();
        }
        catch (SearchException e)
        {
            Fail(e.Message);
        }
        catch (OutOfMemoryException)
        {
            Fail(System.Text.Encoding.Latin1.GetString(CommonErrorReplies.NoMemory));
        }
        catch
        {
            Reset();
            throw;
        }

        return true;
    }

    public void TimeOut() => Fail(entry is { IsBuilt: false }
        ? string.Create(CultureInfo.InvariantCulture, $"{TimeoutError}: the index is still being built ({(int)(entry.BuildProgress * 100)} % done)")
        : TimeoutError);

    /// <summary>Discards the query's progress and its buffered reply. When the query next runs, it restarts from the beginning.</summary>
    public void Reset()
    {
        _steps?.Dispose();
        _steps = null;
        _reply.Output.Clear();
        _replyMemory.Clear();
    }

    /// <summary>A query without an index is exempt: a cursor would lose the rows of a refused reply.</summary>
    private void RequireRoomBesideEarlierReplies()
    {
        (long earlier, long own) = (session.AddedReplyBytes, _reply.Output.Length);
        if (entry is not null && own > OrdinaryBytes && earlier > AddedReplies.SmallBytes && earlier + own > replies.BytesMax)
        {
            throw new SearchException($"OOM The unsent replies of queries need more than {replies.BytesMax} bytes together: send fewer queries at once");
        }
    }

    private bool TakeStep(long nowMs)
    {
        if (entry is { IsDropped: true })
        {
            throw new SearchException("The index was dropped before the query could be executed");
        }

        // A search index that is not fully built would give a partial result, so spend the query's time on building the index first.
        if (entry is { IsBuilt: false })
        {
            Reset();
            entry.BuildSome(nowMs);
            return true;
        }

        _steps ??= steps(_reply, nowMs).GetEnumerator();
        return _steps.MoveNext();
    }

    private void Fail(string error)
    {
        Reset();
        session.Reply.Error(error);
    }
}
