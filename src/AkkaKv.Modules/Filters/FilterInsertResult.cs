namespace AkkaKv.Modules.Filters;

/// <summary>The outcome of adding an item to a Bloom or cuckoo filter. The filter has changed only if the outcome is <see cref="Added"/>.</summary>
public enum FilterInsertResult
{
    /// <summary>The item was added to the Bloom or cuckoo filter.</summary>
    Added,

    /// <summary>The item was not added, because the Bloom or cuckoo filter already seems to contain it. This may be a false positive.</summary>
    Present,

    /// <summary>The item was not added, because the Bloom or cuckoo filter is full and was created as non-scaling.</summary>
    Full,

    /// <summary>
    /// The item was not added, because the Bloom or cuckoo filter needs another layer (sub-filter) first. The caller decides whether the filter may grow.
    /// </summary>
    NeedsLayer,
}
