namespace AkkaKv.Node.Health;

/// <summary>Reports the masters whose entries do not reach the stream of a change feed.</summary>
internal static class FeedHealthCheck
{
    /// <summary>Longer than a failover of the stream's shard.</summary>
    private const long StalledAfterMs = 10_000;

    /// <summary>The feeds of the masters, as in the setting; null if they have none. Feeds that differ between masters are separated by semicolons.</summary>
    public static string? DescribeFeeds(ObservedCluster cluster) => ProtectedKeysHealthCheck.DescribeField(cluster, "feed_rules");

    public static IEnumerable<HealthFinding> Run(ObservedShard shard)
    {
        if (shard.Master.Info.Number("feed_stalled_ms") >= StalledAfterMs)
        {
            yield return new("feed_stalled", ProblemSeverity.Warning, "The entries of a change feed do not reach its stream",
                "Bring back the shard that has the stream, or delete the stream's key if it has another type. "
                    + "Until then the entries wait, and so do slot moves. When too many wait, further ones are dropped and the feed shows a gap.")
            {
                Shard = shard.Name,
                Process = shard.Master.Address,
                Subject = shard.Master.Address,
            };
        }
    }
}
