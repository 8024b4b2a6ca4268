namespace AkkaKv.DataNode.Saving;

/// <summary>
/// A node's background saves: BGSAVE and the AOF rewrite. As in Redis, neither begins while the other runs. Used only inside the keyspace actor.
/// </summary>
internal sealed class RunningSaves
{
    /// <summary>The running background save to the RDB file, or null.</summary>
    public BackgroundSave? Rdb { get; set; }

    /// <summary>The running background save that writes a new base snapshot for the append-only file, or null.</summary>
    public BackgroundSave? AofBase { get; set; }
}
