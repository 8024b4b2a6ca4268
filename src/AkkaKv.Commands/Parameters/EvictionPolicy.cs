namespace AkkaKv.Commands.Parameters;

/// <summary>The order in which keys are evicted.</summary>
public enum EvictionOrder
{
    /// <summary>No key is evicted; writes are refused.</summary>
    None,

    /// <summary>The least recently used key first.</summary>
    LeastRecentlyUsed,

    /// <summary>The least recently modified key first.</summary>
    LeastRecentlyModified,

    /// <summary>The least frequently used key first.</summary>
    LeastFrequentlyUsed,

    /// <summary>Random keys.</summary>
    Random,

    /// <summary>The key that expires next first.</summary>
    EarliestExpiry,
}

/// <summary>One value of <c>maxmemory-policy</c>.</summary>
/// <param name="Name">Redis's name for it.</param>
/// <param name="Order">The order in which keys are evicted.</param>
/// <param name="OnlyExpiring">Whether only keys with an expiry can be evicted.</param>
public sealed record EvictionPolicy(string Name, EvictionOrder Order, bool OnlyExpiring)
{
    /// <summary>Nothing is evicted: the default.</summary>
    public static EvictionPolicy NoEviction { get; } = new("noeviction", EvictionOrder.None, false);

    /// <summary>All policies, in Redis's order.</summary>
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

    /// <summary>Whether entries count how often they are used, instead of remembering when.</summary>
    public bool CountsUses => Order == EvictionOrder.LeastFrequentlyUsed;

    /// <summary>Whether entries remember when they were changed, instead of when they were used.</summary>
    public bool IgnoresReads => Order == EvictionOrder.LeastRecentlyModified;

    /// <summary>The policy of that name.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public static EvictionPolicy Named(string name) =>
        All.FirstOrDefault(policy => policy.Name == name) ?? throw new ArgumentException($"There is no policy '{name}'.", nameof(name));
}
