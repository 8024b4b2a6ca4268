namespace AkkaKv.Slots;

/// <summary>A shard's memory use and command rate.</summary>
/// <param name="ShardName">The name of the shard whose load is reported.</param>
/// <param name="Bytes">The memory of the shard's keys.</param>
/// <param name="CommandsPerSecond">The commands per second that the shard's master executes.</param>
public sealed record ShardLoad(string ShardName, long Bytes, long CommandsPerSecond)
{
    /// <summary>Whether the shard is to be drained of all its slots.</summary>
    public bool Leaves { get; init; }

    /// <summary>
    /// Whether the shard was asked to give up load but found no hash slots worth moving, because a single slot carries nearly all of its load.
    /// </summary>
    public bool IsIndivisible { get; init; }
}
