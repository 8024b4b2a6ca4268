namespace AkkaKv.Benchmarks.Engine;

/// <summary>
/// Commands that must not allocate, with their data. Commands that add are paired with commands that remove, so the size of the data stays constant.
/// </summary>
/// <param name="Name">The workload's label in the result table.</param>
/// <param name="Prepare">
/// The commands that are run repeatedly to fill an empty database before the measurement. If there are none, the workload runs on the large data set of string
/// keys.
/// </param>
/// <param name="Commands">The measured commands; each counts as one operation.</param>
internal sealed record EngineBenchmarkWorkload(string Name, string[] Prepare, string[] Commands)
{
    private const string Key = PipelinedRequests.RandomKey;
    private const string Value = PipelinedRequests.Value;

    /// <summary>The workloads that run on the large data set of strings.</summary>
    public static IReadOnlyList<EngineBenchmarkWorkload> Strings { get; } =
    [
        new("GET", [], [$"GET {Key}"]),
        new("overwrite SET", [], [$"SET {Key} {Value}"]),
        new("MGET of 10", [], [$"MGET {Repeat(Key)}"]),
        new("MSET of 10", [], [$"MSET {Repeat($"{Key} {Value}")}"]),
        new("EXISTS, STRLEN, TTL", [], [$"EXISTS {Key}", $"STRLEN {Key}", $"TTL {Key}"]),
    ];

    /// <summary>The workloads that each run on a single collection.</summary>
    public static IReadOnlyList<EngineBenchmarkWorkload> Collections { get; } =
    [
        new("INCR", [], ["INCR counter"]),
        new("LPUSH and RPOP", [$"RPUSH list {Repeat(Value)}"], [$"LPUSH list {Value}", "RPOP list"]),
        new("RPUSH and LPOP", [$"RPUSH list {Repeat(Value)}"], [$"RPUSH list {Value}", "LPOP list"]),
        new("LRANGE of 100", [$"RPUSH list {Repeat(Value)}"], ["LRANGE list 0 99"]),
        new("HSET and HGET, small", ["HSET hash field2 b"], [$"HSET hash field1 {Value}", "HGET hash field1"]),
        new("HSET and HGET, large", [$"HSET hash {Key} {Value}"], [$"HSET hash {Key} {Value}", $"HGET hash {Key}"]),
        new("SADD and SPOP, large", [$"SADD set {Key}"], [$"SADD set {Key}", "SPOP set"]),
        new("SADD and SISMEMBER, integers", ["SADD set 1 2 3"], ["SADD set 2", "SISMEMBER set 3"]),
        new("ZADD and ZPOPMIN, large", [$"ZADD zset 1 {Key}"], [$"ZADD zset 1 {Key}", "ZPOPMIN zset"]),
        new("ZADD and ZSCORE, small", ["ZADD zset 1 a 2 b 3 c"], ["ZADD zset 2 a", "ZSCORE zset b"]),
        new("ZRANGE of 10, large", [$"ZADD zset 1 {Key}"], ["ZRANGE zset 0 9", "ZRANGE zset -10 -1 REV"]),
        new("JSON.SET and JSON.GET, small", ["""JSON.SET doc $ {"a":1,"b":{"c":[1,2.5]}}"""], ["JSON.SET doc $.b.c[0] 7", "JSON.GET doc $.b"]),
        new("JSON.NUMINCRBY with a filter", ["""JSON.SET doc $ [{"n":1},{"n":2}]"""], ["JSON.NUMINCRBY doc $[?(@.n>0)].n 1"]),
        new("BF.ADD and BF.EXISTS", [$"BF.ADD filter {Key}"], [$"BF.ADD filter {Key}", $"BF.EXISTS filter {Key}"]),
    ];

    private static string Repeat(string words) => string.Join(' ', Enumerable.Repeat(words, 10));
}
