using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Aggregation;

/// <summary>The open cursors of FT.AGGREGATE and FT.HYBRID on one server. A cursor holds finished rows, so later writes do not change them.</summary>
/// <remarks>
/// Cursor ids are below 2^31, as in Redis, because Redis.OM stores them in 32 bits. The lowest 14 bits are one of this shard's hash slots, so that the router
/// can find the shard. The remaining bits count up from a random start, so an id from before a restart or from another node is unlikely to match an open
/// cursor.
/// </remarks>
/// <param name="randomSeed">The seed for cursor ids, which must differ between nodes and between starts.</param>
public sealed class CursorTable(ulong randomSeed)
{
    /// <summary>The maximum bytes of rows in all open cursors.</summary>
    public const long BytesMax = 512 * 1024 * 1024;

    private const int SlotBits = 14;
    private const uint SerialMax = int.MaxValue >> SlotBits;

    private readonly Dictionary<long, AggregateResultCursor> _open = [];
    private uint _serial = (uint)(randomSeed % SerialMax);

    /// <summary>The number of open cursors.</summary>
    public int Count => _open.Count;

    /// <summary>The bytes held by the rows of all open cursors.</summary>
    public long BytesHeld { get; private set; }

    /// <summary>The memory limit for all cursors' rows, which may be set below <see cref="BytesMax"/>.</summary>
    public long BytesLimit { get; set; } = BytesMax;

    /// <summary>The number of an index's open cursors.</summary>
    public int CountOf(string indexName) => _open.Values.Count(cursor => cursor.Options.IndexName == indexName);

    /// <summary>
    /// Executes FT.CURSOR READ; the returned iterator writes the reply. If the iterator is abandoned after its first step, the cursor is closed, so that no
    /// batch is silently skipped.
    /// </summary>
    /// <param name="arguments">The arguments of FT.CURSOR READ. The returned steps keep no reference to them.</param>
    /// <param name="indexName">The name of the request's index, not an alias.</param>
    /// <param name="user">The client's user name. A cursor can be accessed only by the user who opened it.</param>
    /// <param name="reply">The writer that receives the batch of rows.</param>
    /// <exception cref="SearchException">The request is invalid. A missing cursor is reported later, when the returned iterator runs.</exception>
    public IEnumerable<WorkYieldPoint> Read(in RequestArguments arguments, string indexName, string user, ReplyWriter reply)
    {
        long id = ReadId(arguments), count = 0;
        if (arguments.Count > 4 && (arguments.Count != 6 || !Ascii.EqualsIgnoreCase(arguments[4], "COUNT"u8)))
        {
            throw new SearchException($"Unknown argument `{SearchErrors.Show(arguments[arguments.Count > 6 ? 6 : 4])}`");
        }

        return arguments.Count == 6 && (!DecimalNumber.TryParse(arguments[5], out count) || count < 0)
            ? throw new SearchException($"Bad value for COUNT: `{SearchErrors.Show(arguments[5])}`")
            : ReadBatch(id, (int)Math.Min(count, int.MaxValue), indexName, user, reply);
    }

    /// <summary>FT.CURSOR DEL, whose reply is OK. The parameters are those of <see cref="Read"/>.</summary>
    /// <exception cref="SearchException">The request is wrong, or there is no such cursor.</exception>
    public void Delete(in RequestArguments arguments, string indexName, string user)
    {
        long id = ReadId(arguments);
        if (arguments.Count > 4)
        {
            throw new SearchException($"Unknown argument `{SearchErrors.Show(arguments[4])}`");
        }

        Close(Find(id, indexName, user) ?? throw new SearchException("Cursor does not exist"));
    }

    /// <summary>
    /// Closes the cursors that have been idle for too long. Call it several times a second, because a cursor's idle time only starts at the first call of this
    /// method after the cursor was last used.
    /// </summary>
    public void ExpireIdle(long nowMs)
    {
        foreach (AggregateResultCursor cursor in _open.Values)
        {
            // If the clock was set back, move the start of the cursor's idle time back to now, so that its expiry is not delayed.
            cursor.IdleSinceMs = cursor.Readers > 0 ? null : Math.Min(cursor.IdleSinceMs ?? nowMs, nowMs);
            if (nowMs - cursor.IdleSinceMs >= cursor.Options.IdleMaxMs)
            {
                Close(cursor);
            }
        }
    }

    /// <summary>Closes the cursors of an index.</summary>
    public void DropOfIndex(string indexName)
    {
        foreach (AggregateResultCursor cursor in _open.Values.Where(cursor => cursor.Options.IndexName == indexName))
        {
            Close(cursor);
        }
    }

    /// <summary>
    /// Writes the first batch of rows, and opens a cursor if more remain. The cursor is opened only at the very end, so an abandoned query leaves no cursor
    /// behind.
    /// </summary>
    internal IEnumerable<WorkYieldPoint> Open(AggregateResult result, CursorOptions options, QueryExecutionContext scope)
    {
        ReplyWriter reply = scope.Reply;
        int end = Math.Min(options.BatchSize, result.Count);
        reply.Array(2);
        foreach (WorkYieldPoint step in result.Write(reply, 0, end))
        {
            yield return step;
        }

        reply.Integer(end < result.Count ? Add(result, options, end, ChooseSlot(scope.Slots)) : 0);
    }

    /// <summary>Opens a cursor at the start of each result, or none if they do not all fit. Returns their ids.</summary>
    internal List<long> OpenUnread(List<AggregateResult> results, CursorOptions options, QueryExecutionContext scope)
    {
        List<long> ids = [];
        try
        {
            results.ForEach(result => ids.Add(Add(result, options, position: 0, ChooseSlot(scope.Slots))));
            return ids;
        }
        catch (SearchException)
        {
            ids.ForEach(id => Close(_open[id]));
            throw;
        }
    }

    private static long ReadId(in RequestArguments arguments) =>
        arguments.Count > 3 && DecimalNumber.TryParse(arguments[3], out long id) ? id : throw new SearchException("Bad cursor ID");

    private static int ChooseSlot(SlotFilter? slots) =>
        slots is null ? 0 : Enumerable.Range(0, 1 << SlotBits).FirstOrDefault(slots.Invoke);

    private long Add(AggregateResult result, CursorOptions options, int position, int slot)
    {
        if (_open.Count >= QuerySettings.CursorsMax || BytesHeld + result.Bytes > BytesLimit)
        {
            throw new SearchException(
                $"Too many cursors: a server keeps {QuerySettings.CursorsMax} with {BytesLimit} bytes. Read them to the end, or use FT.CURSOR DEL");
        }

        if (_open.Count >= options.IndexCursorsMax && CountOf(options.IndexName) >= options.IndexCursorsMax)
        {
            throw new SearchException($"INDEX_CURSOR_LIMIT of {options.IndexCursorsMax} has been reached for an index");
        }

        long id;
        do
        {
            _serial = (_serial % SerialMax) + 1;
            id = ((long)_serial << SlotBits) | (long)slot;
        }
        while (_open.ContainsKey(id));

        _open.Add(id, new AggregateResultCursor(id, result, options) { Position = position, BatchSize = options.BatchSize });
        BytesHeld += result.Bytes;
        return id;
    }

    private IEnumerable<WorkYieldPoint> ReadBatch(long id, int count, string indexName, string user, ReplyWriter reply)
    {
        AggregateResultCursor cursor = Find(id, indexName, user) ?? throw new SearchException($"Cursor not found, id: {id}");

        // Advance the cursor before writing the rows, so that two clients reading at the same time get different rows.
        cursor.BatchSize = count > 0 ? count : cursor.BatchSize;
        int start = cursor.Position;
        int end = cursor.Position = (int)Math.Min((long)start + cursor.BatchSize, cursor.Result.Count);
        bool staysOpen = false;
        cursor.Readers++;
        try
        {
            reply.Array(2);
            foreach (WorkYieldPoint step in cursor.Result.Write(reply, start, end))
            {
                yield return step;
            }

            staysOpen = end < cursor.Result.Count;
            reply.Integer(staysOpen ? id : 0);
        }
        finally
        {
            cursor.Readers--;
            cursor.IdleSinceMs = null;
            if (!staysOpen)
            {
                Close(cursor);
            }
        }
    }

    private AggregateResultCursor? Find(long id, string indexName, string user) =>
        _open.GetValueOrDefault(id) is { } cursor && cursor.Options.IndexName == indexName && cursor.Options.User == user ? cursor : null;

    private void Close(AggregateResultCursor cursor)
    {
        if (_open.GetValueOrDefault(cursor.Id) == cursor)
        {
            _open.Remove(cursor.Id);
            BytesHeld -= cursor.Result.Bytes;
        }
    }

    private sealed class AggregateResultCursor(long id, AggregateResult result, CursorOptions options)
    {
        public long Id => id;

        public AggregateResult Result => result;

        public CursorOptions Options => options;

        public int Position { get; set; }

        public int BatchSize { get; set; }

        public int Readers { get; set; }

        public long? IdleSinceMs { get; set; }
    }
}

/// <summary>The options of WITHCURSOR, with the cursor's index and owner.</summary>
internal sealed record CursorOptions(string IndexName, string User, int BatchSize, int IdleMaxMs, int IndexCursorsMax);
