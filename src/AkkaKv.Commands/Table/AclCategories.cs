namespace AkkaKv.Commands.Table;

/// <summary>The categories by which ACL rules allow or forbid commands.</summary>
[Flags]
public enum AclCategories
{
    /// <summary>No category.</summary>
    None = 0,

    /// <summary>Commands on keys of any type.</summary>
    Keyspace = 1 << 0,

    /// <summary>Commands that read data.</summary>
    Read = 1 << 1,

    /// <summary>Commands that write data.</summary>
    Write = 1 << 2,

    /// <summary>Sets.</summary>
    Set = 1 << 3,

    /// <summary>Sorted sets.</summary>
    SortedSet = 1 << 4,

    /// <summary>Lists.</summary>
    List = 1 << 5,

    /// <summary>Hashes.</summary>
    Hash = 1 << 6,

    /// <summary>Strings.</summary>
    String = 1 << 7,

    /// <summary>Bitmaps.</summary>
    Bitmap = 1 << 8,

    /// <summary>HyperLogLogs.</summary>
    HyperLogLog = 1 << 9,

    /// <summary>Geographic indexes.</summary>
    Geo = 1 << 10,

    /// <summary>Streams.</summary>
    Stream = 1 << 11,

    /// <summary>Publish/subscribe.</summary>
    PubSub = 1 << 12,

    /// <summary>Administration.</summary>
    Admin = 1 << 13,

    /// <summary>Constant or logarithmic time.</summary>
    Fast = 1 << 14,

    /// <summary>Everything that is not fast.</summary>
    Slow = 1 << 15,

    /// <summary>Commands that may make the connection wait.</summary>
    Blocking = 1 << 16,

    /// <summary>Commands that can harm when used carelessly.</summary>
    Dangerous = 1 << 17,

    /// <summary>Commands on the connection itself.</summary>
    Connection = 1 << 18,

    /// <summary>Transactions.</summary>
    Transaction = 1 << 19,

    /// <summary>Scripts and functions.</summary>
    Scripting = 1 << 20,

    /// <summary>JSON documents.</summary>
    Json = 1 << 21,

    /// <summary>Bloom filters.</summary>
    Bloom = 1 << 22,

    /// <summary>Cuckoo filters.</summary>
    Cuckoo = 1 << 23,

    /// <summary>Count-min sketches.</summary>
    Cms = 1 << 24,

    /// <summary>Top-k lists.</summary>
    TopK = 1 << 25,

    /// <summary>T-digests.</summary>
    TDigest = 1 << 26,

    /// <summary>Search indexes.</summary>
    Search = 1 << 27,
}

/// <summary>The names of categories, without the '@', in Redis's order.</summary>
public static class AclCategoryNames
{
    /// <summary>Category and name; the order is that of the enumeration.</summary>
    public static readonly IReadOnlyList<(AclCategories Category, string Name)> All =
    [
        .. Enum.GetValues<AclCategories>().Where(category => category != AclCategories.None)
            .Select(category => (category, category.ToString().ToLowerInvariant())),
    ];

    /// <summary>The category of a name, in any case; none if there is no such one.</summary>
    public static AclCategories Find(string name) => All.FirstOrDefault(pair => pair.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Category;

    /// <summary>Whether Redis has the category only with a module. Such categories follow the core ones in the enumeration.</summary>
    public static bool IsOfModule(AclCategories category) => category > AclCategories.Scripting;
}
