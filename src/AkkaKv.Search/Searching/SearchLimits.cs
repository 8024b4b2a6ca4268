namespace AkkaKv.Search.Searching;

/// <summary>The limits of FT.SEARCH.</summary>
internal static class SearchLimits
{
    /// <summary>The maximum bytes of keys, sort values and fields in one reply, or in one shard's partial result.</summary>
    public const int ResultBytesMax = 256 * 1024 * 1024;

    /// <summary>The maximum number of RETURN's arguments.</summary>
    public const int ReturnedArgumentsMax = 4096;

    /// <summary>
    /// The maximum total size in bytes of FT.SEARCH's RETURN arguments. It is limited because all their paths are compiled without yielding to other requests.
    /// </summary>
    public const int ReturnedBytesMax = 256 * 1024;

    /// <summary>The maximum number of keys after INKEYS.</summary>
    public const int KeysMax = 100_000;

    /// <summary>The maximum bytes of the keys after INKEYS.</summary>
    public const int KeyBytesMax = 8 * 1024 * 1024;

    /// <summary>The maximum number of FILTER and GEOFILTER clauses together.</summary>
    public const int FiltersMax = 1024;

    public static void CheckResultBytes(long bytes)
    {
        if (bytes > ResultBytesMax)
        {
            throw new SearchException($"The result has more than {ResultBytesMax} bytes: use a smaller LIMIT, or RETURN fewer fields");
        }
    }
}
