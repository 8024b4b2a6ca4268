namespace AkkaKv.Slots;

/// <summary>Whether a data node may stop.</summary>
public enum LeaveVerdict
{
    /// <summary>Not yet: the sentinel has not decided, or other shards take over what only its shard has.</summary>
    Stay,

    /// <summary>Its shard goes on without it, or nobody could take anything over. It keeps its place.</summary>
    Go,

    /// <summary>Its shard has no slots any more. It loses its place.</summary>
    GoForGood,
}
