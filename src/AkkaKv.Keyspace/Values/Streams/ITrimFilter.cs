namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>What happens to an entry that a trim would remove.</summary>
public enum TrimDecision
{
    /// <summary>The entry is removed.</summary>
    Remove,

    /// <summary>The entry is kept.</summary>
    Keep,

    /// <summary>The entry and all later ones are kept.</summary>
    Stop,
}

/// <summary>Decides about each entry that a trim would remove.</summary>
public interface ITrimFilter
{
    /// <summary>Called in the order of ids. May change the stream's groups, but not its entries.</summary>
    TrimDecision Decide(StreamId id);
}
