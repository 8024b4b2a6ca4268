namespace AkkaKv.DataNode.Placement;

/// <summary>
/// Keeps a machine from having two copies of one shard, which would be a majority that fails together. The sentinels plan none, but they need not agree with
/// each other. All threads may use it.
/// </summary>
internal sealed class ShardClaims
{
    private readonly Lock _gate = new();
    private readonly Dictionary<int, string> _shards = [];

    /// <summary>Records the shard that a copy starts with; empty for none.</summary>
    public void Set(int copy, string shardName)
    {
        lock (_gate)
        {
            _shards[copy] = shardName;
        }
    }

    /// <summary>Records the shard that a spare is about to take, unless another copy has it.</summary>
    public bool TryClaim(int copy, string shardName)
    {
        lock (_gate)
        {
            if (_shards.Any(other => other.Key != copy && other.Value == shardName))
            {
                return false;
            }

            _shards[copy] = shardName;
            return true;
        }
    }
}
