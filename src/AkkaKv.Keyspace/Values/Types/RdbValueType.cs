namespace AkkaKv.Keyspace.Values.Types;

/// <summary>The value types of an RDB file. The numbers are Redis's and never change meaning.</summary>
internal static class RdbValueType
{
    public const byte String = 0;
    public const byte List = 1;
    public const byte Set = 2;
    public const byte SortedSet = 3;
    public const byte Hash = 4;
    public const byte SortedSet2 = 5;
    public const byte ModuleOld = 6;
    public const byte Module = 7;
    public const byte HashZipmap = 9;
    public const byte ListZiplist = 10;
    public const byte SetIntset = 11;
    public const byte SortedSetZiplist = 12;
    public const byte HashZiplist = 13;
    public const byte ListQuicklist = 14;
    public const byte StreamListpacks = 15;
    public const byte HashListpack = 16;
    public const byte SortedSetListpack = 17;
    public const byte ListQuicklist2 = 18;
    public const byte StreamListpacks2 = 19;
    public const byte SetListpack = 20;
    public const byte StreamListpacks3 = 21;
    public const byte HashMetadataOld = 22;
    public const byte HashListpackExpiryOld = 23;
    public const byte HashMetadata = 24;
    public const byte HashListpackExpiry = 25;

    /// <summary>The RDB type that Redis 8.6 uses for a stream that stores the producer ids of idempotent XADD.</summary>
    public const byte StreamListpacks4 = 26;

    /// <summary>The RDB type that Redis 8.8 uses for a stream with negatively acknowledged (nacked) entries.</summary>
    public const byte StreamListpacks5 = 27;

    public const byte Array = 28;

    /// <summary>
    /// A Valkey 9 hash with expiring fields. Valkey's files use type 22, which is <see cref="HashMetadataOld"/> in Redis's; this number is internal only.
    /// </summary>
    public const byte ValkeyHash = 240;

    private static readonly string[] Names =
    [
        "string", "list", "set", "sorted set", "hash", "sorted set, binary scores", "module, old form", "module", "unassigned",
        "hash, zipmap", "list, ziplist", "set, intset", "sorted set, ziplist", "hash, ziplist", "list, quicklist", "stream, listpacks",
        "hash, listpack", "sorted set, listpack", "list, quicklist 2", "stream, listpacks 2", "set, listpack", "stream, listpacks 3",
        "hash, field expiry, old form", "hash, listpack with field expiry, old form", "hash, field expiry",
        "hash, listpack with field expiry", "stream, listpacks 4", "stream, listpacks 5", "array",
    ];

    /// <summary>The name of an RDB value type for use in messages, for example "list, quicklist 2".</summary>
    public static string NameOf(byte type) => type < Names.Length ? Names[type] : "unknown";
}
