namespace AkkaKv.Keyspace.Values.Filters;

/// <summary>The outcome of adding an item to a filter. Only <see cref="Added"/> has changed it.</summary>
public enum FilterInsertResult
{
    /// <summary>The item was added to the Bloom or cuckoo filter.</summary>
    Added,

    /// <summary>The filter seems to have the item already.</summary>
    Present,

    /// <summary>There is no room, and the filter was created not to grow.</summary>
    Full,

    /// <summary>The filter has no room until it gets another layer. The caller decides whether the filter may grow.</summary>
    NeedsLayer,
}
