namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>What happens to an entry that a trim would remove.</summary>
public enum TrimDecision
{
    /// <summary>It is removed.</summary>
    Remove,

    /// <summary>It stays.</summary>
    Keep,

    /// <summary>It stays, and so do all later ones.</summary>
    Stop,
}

/// <summary>Decides about each entry that a trim would remove.</summary>
public interface ITrimFilter
{
    /// <summary>Called in the order of ids. May change the stream's groups, but not its entries.</summary>
    TrimDecision Decide(StreamId id);
}
