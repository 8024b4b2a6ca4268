namespace AkkaKv.Modules.TimeSeries;

/// <summary>One measurement. Its time is in milliseconds, and never negative.</summary>
internal readonly record struct Sample(long Time, double Value);

/// <summary>What a write does if the series has a sample at its time. The numbers are those of RDB files.</summary>
internal enum DuplicatePolicy : byte
{
    /// <summary>The server's default applies. Only series from the files of older Redis versions have this.</summary>
    Unset,
    Block,
    Last,
    First,
    Min,
    Max,
    Sum,
}

/// <summary>The settings of a time series.</summary>
/// <param name="RetentionMs">How far behind the newest sample others stay visible; 0 for no limit.</param>
/// <param name="IgnoredMs">With the policy LAST, a sample is dropped if it is at most so much later than the newest, and also close in value.</param>
/// <param name="IgnoredDifference">The greatest difference in value of such a sample.</param>
/// <param name="ChunkBytes">The size of new chunks.</param>
/// <param name="IsPlain">Whether samples are stored without compression.</param>
/// <param name="Duplicates">The policy for writes that name none.</param>
internal readonly record struct SeriesSettings(
    long RetentionMs, long IgnoredMs, double IgnoredDifference, int ChunkBytes, bool IsPlain, DuplicatePolicy Duplicates)
{
    public const int ChunkBytesMin = 48;
    public const int ChunkBytesMax = 1024 * 1024;
}
