namespace AkkaKv.Definitions.Parameters;

/// <summary>The order in which keys are evicted.</summary>
public enum EvictionOrder
{
    /// <summary>No key is evicted; writes are refused.</summary>
    None,

    /// <summary>The least recently used key is evicted first.</summary>
    LeastRecentlyUsed,

    /// <summary>The least recently modified key is evicted first.</summary>
    LeastRecentlyModified,

    /// <summary>The least frequently used key is evicted first.</summary>
    LeastFrequentlyUsed,

    /// <summary>Keys are evicted at random.</summary>
    Random,

    /// <summary>The key with the earliest expiry is evicted first.</summary>
    EarliestExpiry,
}

/// <summary>One value of <c>maxmemory-policy</c>.</summary>
/// <param name="Name">Redis's name for the eviction policy.</param>
/// <param name="Order">The order in which keys are evicted.</param>
/// <param name="OnlyExpiring">Whether only keys with an expiry can be evicted.</param>
public sealed record EvictionPolicy(string Name, EvictionOrder Order, bool OnlyExpiring)
{
    /// <summary>Nothing is evicted: the default.</summary>
    public static EvictionPolicy NoEviction { get; } = new("noeviction", EvictionOrder.None, false);

    /// <summary>All eviction policies, in Redis's order.</summary>
    public static IReadOnlyList<EvictionPolicy> All { get; } =
    [
        new("volatile-lru", EvictionOrder.LeastRecentlyUsed, true),
        new("volatile-lfu", EvictionOrder.LeastFrequentlyUsed, true),
        new("volatile-random", EvictionOrder.Random, true),
        new("volatile-ttl", EvictionOrder.EarliestExpiry, true),
        new("volatile-lrm", EvictionOrder.LeastRecentlyModified, true),
        new("allkeys-lru", EvictionOrder.LeastRecentlyUsed, false),
        new("allkeys-lfu", EvictionOrder.LeastFrequentlyUsed, false),
        new("allkeys-random", EvictionOrder.Random, false),
        new("allkeys-lrm", EvictionOrder.LeastRecentlyModified, false),
        NoEviction,
    ];

    /// <summary>Whether the policy is LFU, so that keys record how often they are used instead of when.</summary>
    public bool IsLfu => Order == EvictionOrder.LeastFrequentlyUsed;

    /// <summary>Whether the policy is LRM, so that keys record when they were changed instead of when they were used.</summary>
    public bool IsLrm => Order == EvictionOrder.LeastRecentlyModified;
}
