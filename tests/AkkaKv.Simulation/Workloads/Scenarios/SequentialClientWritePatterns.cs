using static AkkaKv.Simulation.Workloads.WorkloadRequest;

namespace AkkaKv.Simulation.Workloads.Scenarios;

/// <summary>
/// Generates the write commands of the simulated clients that send one request at a time. Most of the commands are not idempotent, so a duplicate execution
/// shows in the data.
/// </summary>
internal static class SequentialClientWritePatterns
{
    private const string FillStream = """
        redis.call('XGROUP', 'CREATE', KEYS[1], 'group', '0', 'MKSTREAM')
        for i = 1, tonumber(ARGV[1]) do redis.call('XADD', KEYS[1], '0-' .. i, 'field', string.rep(ARGV[2], tonumber(ARGV[3])) .. i) end
        redis.call('XREADGROUP', 'GROUP', 'group', 'first', 'COUNT', 40, 'STREAMS', KEYS[1], '>')
        return redis.call('XDEL', KEYS[1], '0-1', '0-7', '0-40')
        """;

    public static KeyGroupWritePattern Counter { get; } = new(["string"], draw => draw.Roll(10) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write("DECRBY", draw.Key, draw.Amount),
        2 => Write("INCRBY", draw.Key, draw.Amount),
        _ => Write("INCR", draw.Key),
    });

    public static KeyGroupWritePattern Text { get; } = new(["string"], draw => draw.Roll(12) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write("SET", draw.Key, draw.Value, "NX"),
        2 => Write("SET", draw.Key, draw.Value, "XX", "KEEPTTL"),
        3 => Write("SET", draw.Key, draw.Value, "GET"),
        4 => Write("SET", draw.Key, draw.Value, "PXAT", draw.Deadline),
        5 => Write(draw.Random.Pick("GETDEL", "DEL", "UNLINK"), draw.Key),
        _ => Write("APPEND", draw.Key, draw.Value),
    });

    public static KeyGroupWritePattern Hash { get; } = new(["hash"], draw => draw.Roll(10) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write("HDEL", draw.Key, draw.Field),
        2 => Write("HSETNX", draw.Key, draw.Field, draw.Value),
        3 => Write("HPEXPIREAT", draw.Key, draw.Deadline, "FIELDS", "1", draw.Field),
        4 => Write("HPERSIST", draw.Key, "FIELDS", "1", draw.Field),
        5 or 6 => Write("HSET", draw.Key, draw.Field, draw.Value, draw.Field, draw.Value),
        _ => Write("HINCRBY", draw.Key, "count", draw.Amount),
    });

    public static KeyGroupWritePattern Lists { get; } = new(["list", "list"], draw => draw.Roll(10) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write(draw.Random.Pick("LPOP", "RPOP"), draw.Random.Pick(draw.Key, draw.Keys[1])),
        2 => Write("LMOVE", draw.Key, draw.Keys[1], "LEFT", "RIGHT"),
        3 => Write("LTRIM", draw.Key, "1", "-1"),
        4 => Write("LPUSH", draw.Key, draw.Value, draw.Value),
        _ => Write("RPUSH", draw.Key, draw.Value),
    });

    public static KeyGroupWritePattern Sets { get; } = new(["set", "set"], draw => draw.Roll(10) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write("SREM", draw.Key, draw.Field),
        2 => Write("SMOVE", draw.Key, draw.Keys[1], draw.Field),
        3 => Write("SUNIONSTORE", draw.Keys[1], draw.Key, draw.Keys[1]),
        4 or 5 => Write("SADD", draw.Key, draw.Amount),
        _ => Write("SADD", draw.Key, draw.Field, draw.Value),
    });

    public static KeyGroupWritePattern SortedSet { get; } = new(["zset"], draw => draw.Roll(10) switch
    {
        0 => ChangeExpiry(draw),
        1 => Write("ZREM", draw.Key, draw.Field),
        2 => Write("ZPOPMIN", draw.Key),
        3 or 4 => Write("ZADD", draw.Key, draw.Amount, draw.Value),
        _ => Write("ZINCRBY", draw.Key, draw.Amount, draw.Field),
    });

    public static KeyGroupWritePattern Stream { get; } = new(["stream"], draw => (draw.Number == 0 ? 0 : draw.Roll(16)) switch
    {
        0 => Write("XGROUP", "CREATE", draw.Key, "group", "0", "MKSTREAM"),
        1 or 2 => Write("XACK", draw.Key, "group", $"1-{draw.Roll((draw.Number / 2) + 1)}"),
        3 or 4 => Write("XDEL", draw.Key, $"1-{draw.Roll((draw.Number / 2) + 1)}"),
        < 9 => Write("XREADGROUP", "GROUP", "group", draw.Random.Pick("first", "second"), "COUNT", "2", "STREAMS", draw.Key, ">"),
        _ => Write("XADD", draw.Key, "1-*", "field", draw.Value),
    });

    public static KeyGroupWritePattern Transactions { get; } = new(["string", "list"], draw => draw.Roll(6) switch
    {
        0 => Transaction(["SET", draw.Key, draw.Amount], ["DEL", draw.Keys[1]]),
        1 => Transaction(["SET", draw.Key, draw.Amount, "NX"], ["PEXPIREAT", draw.Keys[1], draw.Deadline]),
        2 or 3 => Transaction(["INCR", draw.Key], ["RPUSH", draw.Keys[1], draw.Value]).Watching(draw.Key),
        _ => Transaction(["INCR", draw.Key], ["RPUSH", draw.Keys[1], draw.Value], ["GET", draw.Key]),
    });

    public static KeyGroupWritePattern Scripts { get; } = new(["string", "list"], draw => draw.Roll(4) switch
    {
        0 => Write("EVAL", WorkloadLuaScripts.Script, "2", draw.Key, draw.Keys[1], draw.Value),
        1 => Write("EVALSHA", WorkloadLuaScripts.ScriptDigest, "2", draw.Key, draw.Keys[1], draw.Value),
        2 => Write("FCALL", WorkloadLuaScripts.Function, "2", draw.Key, draw.Keys[1], draw.Value),
        _ => Write("EVAL", "#!lua\n" + WorkloadLuaScripts.Script, "2", draw.Key, draw.Keys[1], draw.Value),
    });

    public static KeyGroupWritePattern UndeclaredKey { get; } = new(["string"], draw => Write("EVAL", "return redis.call('INCR', ARGV[1])", "0", draw.Key))
    {
        DeclaresKeys = false,
    };

    public static KeyGroupWritePattern LargeValue { get; } = new(["string"], draw => draw.Number == 0
        ? Write("SET", draw.Key, draw.Text(draw.Random.Chance(0.2) ? draw.Random.Between(300_000, 1_000_000) : draw.Random.Between(100_000, 200_000)))
        : draw.Random.Pick(Write("APPEND", draw.Key, draw.Value), Write("SETRANGE", draw.Key, draw.Amount, draw.Value), ChangeExpiry(draw)));

    public static KeyGroupWritePattern CacheEntry(int bytes) => new(["string"], draw => Write("SET", draw.Key, draw.Text(bytes), "PXAT", draw.Deadline));

    /// <summary>Write patterns for collections that are created too large for a compact encoding such as a listpack.</summary>
    public static KeyGroupWritePattern[] LargeCollections { get; } =
    [
        Filled(Hash, draw => Write(["HSET", draw.Key, .. Elements(draw).SelectMany(element => new[] { element, "value" })])),
        Filled(Lists, draw => Write(["RPUSH", draw.Key, .. Elements(draw)])),
        Filled(Sets, draw => Write(["SADD", draw.Key, .. Elements(draw)])),
        Filled(SortedSet, draw => Write(["ZADD", draw.Key, .. Elements(draw).SelectMany(element => new[] { draw.Amount, element })])),
        Filled(Stream, draw => Write("EVAL", FillStream, "1", draw.Key, $"{ElementCount(draw)}", draw.Text(40), "1")),
    ];

    public static KeyGroupWritePattern HugeStream { get; } = new(["stream"], draw => Write("EVAL", FillStream, "1", draw.Key, "150", draw.Text(60), "1000"));

    /// <summary>Write patterns that create a key with a single command.</summary>
    public static KeyGroupWritePattern[] Cold { get; } =
    [
        new(["string"], draw => Write("SET", draw.Key, draw.Value)),
        new(["string"], draw => Write("SET", draw.Key, draw.Value, "PXAT", draw.Deadline)),
        new(["list"], draw => Write("RPUSH", draw.Key, draw.Value, draw.Value)),
        new(["hash"], draw => Write("HSET", draw.Key, draw.Field, draw.Value)),
    ];

    public static WorkloadRequest ChangeExpiry(RandomWriteContext draw) =>
        draw.Random.Chance(0.7) ? Write("PEXPIREAT", draw.Key, draw.Deadline) : Write("PERSIST", draw.Key);

    private static KeyGroupWritePattern Filled(KeyGroupWritePattern shape, Func<RandomWriteContext, WorkloadRequest> fill) =>
        shape with { Write = draw => draw.Number == 0 ? fill(draw) : shape.Write(draw) };

    private static int ElementCount(RandomWriteContext draw) => draw.Random.Pick(600, 1500, 5000);

    private static IEnumerable<string> Elements(RandomWriteContext draw) => Enumerable.Range(0, ElementCount(draw)).Select(index => $"element-{index}");
}
