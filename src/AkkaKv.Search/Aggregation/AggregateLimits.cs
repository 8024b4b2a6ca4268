namespace AkkaKv.Search.Aggregation;

/// <summary>The size limits of FT.AGGREGATE, other than the limits on its expressions.</summary>
internal static class AggregateLimits
{
    /// <summary>The memory limit for one query's rows, groups and reducers. It also limits the query's reply, and one shard's partial result.</summary>
    public const long QueryBytesMax = 256 * 1024 * 1024;

    /// <summary>The maximum size of one FT.AGGREGATE row in bytes. It is limited because a row is copied without yielding to other clients.</summary>
    public const int RowBytesMax = 64 * 1024 * 1024;

    /// <summary>The maximum number of arguments in all LOAD, APPLY, FILTER, GROUPBY, REDUCE, SORTBY and LIMIT clauses together.</summary>
    public const int PipelineWordsMax = 8192;

    /// <summary>
    /// The maximum total size in bytes of FT.AGGREGATE's pipeline arguments. It is limited because the request is parsed without yielding to other clients.
    /// </summary>
    public const int PipelineBytesMax = 1024 * 1024;

    /// <summary>The maximum size of a RANDOM_SAMPLE, as in Redis.</summary>
    public const int SampleSizeMax = 1000;

    public static void CheckQueryBytes(long bytes, long bytesMax = QueryBytesMax)
    {
        if (bytes > bytesMax)
        {
            throw new SearchException($"The aggregation needs more than {bytesMax} bytes: narrow the query, load fewer fields, or use LIMIT");
        }
    }

    public static void CheckRowBytes(long bytes)
    {
        if (bytes > RowBytesMax)
        {
            throw new SearchException($"A row of the aggregation has more than {RowBytesMax} bytes");
        }
    }
}
