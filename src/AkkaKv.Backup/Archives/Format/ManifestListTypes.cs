namespace AkkaKv.Backup.Archives.Format;

/// <summary>
/// Describes one kind of list in a backup manifest, whose older items are stored in separate files (pages): the number of items per page, the items' search
/// keys, and how items are validated when read.
/// </summary>
internal sealed record ManifestListPagingRules<T>(int PageItems, Func<T, (long Min, long Max)> Keys, Func<T, bool> IsValidItem)
{
    private const int LevelMax = 16;

    /// <summary>The bytes that the second of two neighbouring items adds to a page, beyond the small size that every item has.</summary>
    public Func<T, T, long> CountExtraBytes { get; init; } = (_, _) => 0;

    public bool IsValid(ManifestPagedList<T> list) =>
        list.Pages.All(page => page.Level is >= 0 and <= LevelMax && page.Min <= page.Max && ManifestListTypes.IsValid(page.File, ManifestJson.BytesMax))
            && list.Items.All(IsValidItem);
}

/// <summary>The kinds of lists in a backup manifest whose older items are stored in separate files.</summary>
internal static class ManifestListTypes
{
    /// <summary>The largest valid offset or size, chosen so that their sums cannot overflow.</summary>
    private const long OffsetMax = 1L << 60;

    public static ManifestListPagingRules<RestorePoint> Points { get; } = new(
        256, point => (point.TimeMs, point.TimeMs), point => IsTime(point.TimeMs) && point.Shards.All(shard => IsOffset(shard.Offset)))
    {
        CountExtraBytes = RestorePointsJsonConverter.CountCatalogBytes,
    };

    public static ManifestListPagingRules<RestorableTimeRange> Periods { get; } = new(
        64, period => (period.FromMs, period.ToMs), period => IsTime(period.FromMs) && IsTime(period.ToMs));

    public static ManifestListPagingRules<LogSegment> Segments { get; } = new(
        32, segment => (segment.Offset, segment.End() - 1),
        segment => IsOffset(segment.Offset) && segment.File.Bytes > 0 && IsValid(segment.File, LogSegment.BytesMax));

    public static ManifestListPagingRules<FlushOrSwapEvent> Events { get; } = new(
        64, item => (item.Offset, item.Offset), item => IsTime(item.TimeMs) && item.Databases.All(database => database >= 0));

    public static ManifestListPagingRules<ManifestChainEntry> Chains { get; } = new(
        16, chain => (ArchivePathNames.KeyOf(chain.Id), ArchivePathNames.KeyOf(chain.Id)), IsValid);

    public static bool IsValid(Manifest manifest) =>
        manifest is { Sequence: > 0, Run: > 0 } && (manifest.Points.Items.Length > 0 || manifest.Points.Pages.Length == 0)
        && (manifest.SuspectedClockError is not { } error || (IsTime(error.AfterMs) && (IsTime(error.AheadMs) || IsTime(-error.AheadMs))))
        && Points.IsValid(manifest.Points) && Periods.IsValid(manifest.Periods) && Chains.IsValid(manifest.EndedChains)
        && manifest.Chains.All(IsValid) && manifest.Chains.DistinctBy(chain => chain.Id).Count() == manifest.Chains.Length;

    public static bool IsValid(ArchiveFileEntry file, long bytesMax) => ArchivePathNames.IsFile(file.Name) && file.Bytes >= 0 && file.Bytes <= bytesMax;

    private static bool IsValid(ManifestChainEntry chain) =>
        ArchivePathNames.IsChainId(chain.Id) && IsValid(chain.Base, OffsetMax) && IsOffset(chain.BaseOffset) && IsOffset(chain.End.Offset)
            && chain.BaseOffset <= chain.End.Offset
        && Segments.IsValid(chain.Log) && Events.IsValid(chain.Events);

    private static bool IsOffset(long offset) => offset is >= 0 and <= OffsetMax;

    private static bool IsTime(long timeMs) => timeMs >= 0 && timeMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
