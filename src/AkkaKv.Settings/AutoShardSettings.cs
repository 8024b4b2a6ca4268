namespace AkkaKv.Settings;

/// <summary>
/// The settings of automatic sharding (<c>akkakv.shards = ["*"]</c>): the sentinels form shards from the available data nodes, and assign each node to one.
/// </summary>
/// <param name="NodesPerShard">The number of data nodes in a shard.</param>
/// <param name="LeaveTimeout">
/// How long a data node that is shutting down waits for data that exist only in its shard to reach other nodes. If zero, it stops at once.
/// </param>
public sealed record AutoShardSettings(int NodesPerShard, TimeSpan LeaveTimeout)
{
    /// <summary>The value of <c>akkakv.shards</c> that turns automatic sharding on.</summary>
    public const string Mark = "*";

    private const string SizeAt = "akkakv.nodes-per-shard";

    /// <summary>Reads the settings of automatic sharding; null: the shards are declared, or there are none.</summary>
    internal static AutoShardSettings? Read(SettingsReader reader)
    {
        var shards = new AutoShardSettings(reader.Whole(SizeAt, 1, 99), reader.Duration("akkakv.leave-timeout", TimeSpan.Zero, TimeSpan.FromDays(1)));
        return reader.ListText(DeclaredShard.At) == Mark ? shards : null;
    }

    /// <summary>Validates the settings for automatic sharding, and returns them without a shard assignment, which the sentinels will make.</summary>
    internal NodeSettings Apply(NodeSettings settings, SettingsReader reader)
    {
        if (reader.Problems.Count > 0)
        {
            return settings;
        }

        DeclaredShard.CheckVoters(settings, reader);
        if (!settings.Cluster.Enabled)
        {
            reader.Report(DeclaredShard.At, "needs akkakv.cluster.port, through which the sentinels assign nodes to shards");
        }

        QuorumSettings quorum = settings.Replication.Quorum;
        if (settings.Replication.ReplicaOf is not null)
        {
            reader.Report("akkakv.replication.replicaof", $"expected nothing, because {DeclaredShard.At} leaves that to the sentinels");
        }

        if (quorum.IsOn)
        {
            reader.Report(
                "akkakv.replication.quorum.nodes", $"expected [\"*\"] or nothing, because {DeclaredShard.At} lets the sentinels choose a shard's nodes");
        }

        if (quorum.IsWholeShard && NodesPerShard < quorum.NodesMin)
        {
            reader.Report(SizeAt, $"expected at least {quorum.NodesMin}, as akkakv.replication.quorum.min-nodes says, found {NodesPerShard}");
        }

        return settings with { AutoShards = this };
    }
}
