namespace AkkaKv.Definitions.Parameters;

/// <summary>The server's settings that apply to FT.SEARCH and FT.AGGREGATE.</summary>
/// <param name="DefaultDialect">The dialect of a query without DIALECT.</param>
public sealed record QuerySettings(int DefaultDialect)
{
    /// <summary>The default of <see cref="SearchResultsMax"/>, as in Redis 8.</summary>
    public const long SearchResultsDefault = 1_000_000;

    /// <summary>The limit on results that stands for no limit, as in Redis.</summary>
    public const long Unlimited = 1L << 31;

    /// <summary>The maximum number of open cursors on a server.</summary>
    public const int CursorsMax = 4096;

    /// <summary>The default of <see cref="CursorIdleMaxMs"/>, as in Redis.</summary>
    public const int CursorIdleDefaultMs = 300_000;

    /// <summary>The scorer of a query without SCORER.</summary>
    public Scorer DefaultScorer { get; init; } = Scorer.Bm25Std;

    /// <summary>Whether replies are those of Redis 8.8 where Redis Stack differs.</summary>
    public bool RepliesAsRedis8 { get; init; }

    /// <summary>The maximum for each of the offset and the count of FT.SEARCH's LIMIT.</summary>
    public long SearchResultsMax { get; init; } = SearchResultsDefault;

    /// <summary>The maximum count of FT.AGGREGATE's LIMIT.</summary>
    public long AggregateResultsMax { get; init; } = Unlimited;

    /// <summary>The default and maximum of a cursor's MAXIDLE.</summary>
    public int CursorIdleMaxMs { get; init; } = CursorIdleDefaultMs;

    /// <summary>The maximum number of one index's open cursors.</summary>
    public int IndexCursorsMax { get; init; } = CursorsMax;
}
