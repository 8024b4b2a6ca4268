namespace AkkaKv.Slots;

/// <summary>What a shard has to do.</summary>
/// <param name="ShardName">The shard.</param>
/// <param name="Bytes">Memory of its keys.</param>
/// <param name="CommandsPerSecond">Commands that its master executes.</param>
public sealed record ShardLoad(string ShardName, long Bytes, long CommandsPerSecond)
{
    /// <summary>The shard is to have no slots any more.</summary>
    public bool Leaves { get; init; }

    /// <summary>It was asked for a part of its load, and has found no slots that would help: nearly all of that is one slot's.</summary>
    public bool IsIndivisible { get; init; }
}
