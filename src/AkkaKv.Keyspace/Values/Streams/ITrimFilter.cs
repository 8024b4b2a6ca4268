namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>What happens to an entry that a trim would remove.</summary>
public enum TrimDecision
{
    /// <summary>The trim removes the stream entry.</summary>
    Remove,

    /// <summary>The trim keeps the stream entry and continues.</summary>
    Keep,

    /// <summary>The trim stops, keeping this stream entry and all later ones.</summary>
    Stop,
}

/// <summary>Decides, for each stream entry that trimming would remove, whether it is really removed.</summary>
public interface ITrimFilter
{
    /// <summary>Decides whether a trim removes a stream entry. Called in id order; may change the stream's groups, but not its entries.</summary>
    TrimDecision Decide(StreamId id);
}
