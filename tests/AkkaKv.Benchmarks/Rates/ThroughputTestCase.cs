using System.Security.Cryptography;
using System.Text;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>Whether a benchmark test's requests grow or shrink the data set. Any such change must be undone between the benchmark's rounds.</summary>
internal enum DataSetGrowthKind
{
    None,
    Grows,
    Shrinks,
}

/// <summary>One of redis-benchmark's tests, with requests as <see cref="Load.RequestBatch"/> takes them.</summary>
/// <param name="Name">The test's name in the result table and in <c>--tests</c>.</param>
/// <param name="Request">The request that is measured.</param>
/// <param name="Fill">The request that adds one key or element beforehand, so that fast and slow servers are measured on the same data.</param>
/// <param name="Effect">What the measured request does to the data set.</param>
/// <param name="Weight">The relative cost of the test's request. The number given with <c>--requests</c> is divided by it.</param>
internal sealed record ThroughputTestCase(string Name, string Request, string? Fill = null, DataSetGrowthKind Effect = DataSetGrowthKind.None, int Weight = 1)
{
    public const string Script = "redis.call('SET', KEYS[1], ARGV[1]) return redis.call('GET', KEYS[1])";

    /// <summary>The total size in bytes of a data set of large values.</summary>
    private const int LargeBytes = 64 * 1024 * 1024;

    private static readonly string Value = new('x', PrefilledBenchmarkStore.ValueLength);

    public static string Set { get; } = $"SET key:# {Value}";

    public static string Get => "GET key:#";

    /// <summary>The tests with small values. Tests that use the same data set are adjacent, so that it is filled only once.</summary>
    public static IReadOnlyList<ThroughputTestCase> All { get; } =
    [
        new("SET", Set, Set),
        new("GET", Get, Set),
        new("MSET", $"MSET{string.Concat(Enumerable.Repeat($" key:# {Value}", 10))}", Set, Weight: 6),
        new("EVALSHA", $"EVALSHA {Convert.ToHexStringLower(SHA1.HashData(Encoding.ASCII.GetBytes(Script)))} 1 key:# {Value}", Set, Weight: 2),
        new("PING", "PING"),
        new("INCR", "INCR counter:#", "INCR counter:#"),
        new("LPUSH", $"LPUSH mylist {Value}", Effect: DataSetGrowthKind.Grows),
        new("RPUSH", $"RPUSH mylist {Value}", Effect: DataSetGrowthKind.Grows),
        new("LRANGE_100", "LRANGE mylist 0 99", $"RPUSH mylist {Value}", Weight: 6),
        new("LPOP", "LPOP mylist", $"RPUSH mylist {Value}", DataSetGrowthKind.Shrinks),
        new("RPOP", "RPOP mylist", $"RPUSH mylist {Value}", DataSetGrowthKind.Shrinks),
        new("SADD", "SADD myset element:#", "SADD myset element:#"),
        new("SPOP", "SPOP myset", "SADD myset element:#", DataSetGrowthKind.Shrinks),
        new("HSET", $"HSET myhash element:# {Value}", $"HSET myhash element:# {Value}"),
        new("ZADD", "ZADD myzset # element:#", "ZADD myzset # element:#"),
        new("ZPOPMIN", "ZPOPMIN myzset", "ZADD myzset # element:#", DataSetGrowthKind.Shrinks),
        new("XADD", $"XADD mystream * myfield {Value}", Effect: DataSetGrowthKind.Grows),
    ];

    /// <summary>SET and GET of larger values, from ten connections.</summary>
    public static IReadOnlyList<ThroughputTestCase> Large { get; } = [.. ((int[])[1, 4, 16, 24, 64, 256, 1024, 3072, 4096]).SelectMany(OfSize)];

    public int Connections { get; init; } = 50;

    /// <summary>The maximum number of keys that this benchmark test uses, even if <c>--keys</c> is larger.</summary>
    public int KeysMax { get; private init; } = int.MaxValue;

    public bool IsLarge => KeysMax != int.MaxValue;

    public string Command => Name.Split('_')[0];

    /// <summary>Finds a test by name, ignoring case; null if there is none.</summary>
    public static ThroughputTestCase? Find(string name) => All.Concat(Large).FirstOrDefault(test => test.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static ThroughputTestCase[] OfSize(int kilobytes)
    {
        var size = kilobytes < 1024 ? $"{kilobytes}K" : $"{kilobytes / 1024}M";
        var request = $"SET key:# {new string('x', kilobytes * 1024)}";
        var set = new ThroughputTestCase($"SET_{size}", request, request, Weight: 1 + (kilobytes / 2))
        {
            Connections = 10,
            KeysMax = LargeBytes / 1024 / kilobytes,
        };
        return [set, set with { Name = $"GET_{size}", Request = Get }];
    }
}
