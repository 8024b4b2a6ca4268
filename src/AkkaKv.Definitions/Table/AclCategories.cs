namespace AkkaKv.Definitions.Table;

/// <summary>The categories by which ACL rules allow or forbid commands.</summary>
[Flags]
public enum AclCategories
{
    /// <summary>No ACL category.</summary>
    None = 0,

    /// <summary>Commands on keys of any type.</summary>
    Keyspace = 1 << 0,

    /// <summary>Commands that read data.</summary>
    Read = 1 << 1,

    /// <summary>Commands that write data.</summary>
    Write = 1 << 2,

    /// <summary>The ACL category of set commands.</summary>
    Set = 1 << 3,

    /// <summary>The ACL category of sorted set commands.</summary>
    SortedSet = 1 << 4,

    /// <summary>The ACL category of list commands.</summary>
    List = 1 << 5,

    /// <summary>The ACL category of hash commands.</summary>
    Hash = 1 << 6,

    /// <summary>The ACL category of string commands.</summary>
    String = 1 << 7,

    /// <summary>The ACL category of bitmap commands.</summary>
    Bitmap = 1 << 8,

    /// <summary>The ACL category of HyperLogLog commands.</summary>
    HyperLogLog = 1 << 9,

    /// <summary>The ACL category of geospatial commands.</summary>
    Geo = 1 << 10,

    /// <summary>The ACL category of stream commands.</summary>
    Stream = 1 << 11,

    /// <summary>The ACL category of pub/sub commands.</summary>
    PubSub = 1 << 12,

    /// <summary>The ACL category of administrative commands.</summary>
    Admin = 1 << 13,

    /// <summary>The ACL category of commands that take constant or logarithmic time.</summary>
    Fast = 1 << 14,

    /// <summary>The ACL category of all commands that are not flagged as fast.</summary>
    Slow = 1 << 15,

    /// <summary>Commands that may make the connection wait.</summary>
    Blocking = 1 << 16,

    /// <summary>Commands that can harm when used carelessly.</summary>
    Dangerous = 1 << 17,

    /// <summary>Commands on the connection itself.</summary>
    Connection = 1 << 18,

    /// <summary>The ACL category of transaction commands.</summary>
    Transaction = 1 << 19,

    /// <summary>The ACL category of script and function commands.</summary>
    Scripting = 1 << 20,

    /// <summary>The ACL category of JSON commands.</summary>
    Json = 1 << 21,

    /// <summary>The ACL category of Bloom filter commands.</summary>
    Bloom = 1 << 22,

    /// <summary>The ACL category of cuckoo filter commands.</summary>
    Cuckoo = 1 << 23,

    /// <summary>The ACL category of count-min sketch commands.</summary>
    Cms = 1 << 24,

    /// <summary>The ACL category of top-k commands.</summary>
    TopK = 1 << 25,

    /// <summary>The ACL category of t-digest commands.</summary>
    TDigest = 1 << 26,

    /// <summary>The ACL category of search commands.</summary>
    Search = 1 << 27,

    /// <summary>The ACL category of time series commands.</summary>
    TimeSeries = 1 << 28,

    /// <summary>The ACL category of array commands. Redis 7.0 lacks it, so it is treated like a module's.</summary>
    Array = 1 << 29,
}

/// <summary>The names of the ACL categories, without the '@', in Redis's order.</summary>
public static class AclCategoryNames
{
    /// <summary>Each ACL category with its name, in the order of the enumeration.</summary>
    public static readonly IReadOnlyList<(AclCategories Category, string Name)> All =
    [
        .. Enum.GetValues<AclCategories>().Where(category => category != AclCategories.None)
            .Select(category => (category, category.ToString().ToLowerInvariant())),
    ];

    /// <summary>Finds an ACL category by name, ignoring case; <see cref="AclCategories.None"/> if there is none.</summary>
    public static AclCategories Find(string name) => All.FirstOrDefault(pair => pair.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Category;

    /// <summary>
    /// Whether the ACL category comes from a module in Redis, rather than from the core server. Module categories come last in the enumeration.
    /// </summary>
    public static bool IsOfModule(AclCategories category) => category > AclCategories.Scripting;
}
