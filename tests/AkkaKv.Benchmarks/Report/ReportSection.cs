namespace AkkaKv.Benchmarks.Report;

/// <summary>A section of the benchmark report: one benchmark run, whose output replaces <c>{{name}}</c> in the template page.md.</summary>
/// <param name="Name">The section's name, as given to <c>--sections</c>.</param>
/// <param name="Mode">The benchmark mode, with the arguments that the full run and the smoke run share.</param>
/// <param name="Full">Extra arguments for the full run, which produces the published report.</param>
/// <param name="Smoke">Extra arguments for the smoke run, which only shows that the section works.</param>
/// <param name="MinutesMax">After this time the run counts as hung.</param>
internal sealed record ReportSection(string Name, string Mode, string Full, string Smoke = "--quick", int MinutesMax = 3)
{
    /// <summary>Placeholder for the akkakv program in a section's command line.</summary>
    public const string Program = "PATH";

    /// <summary>
    /// All sections of the benchmark report, in the order in which they run. Sections that measure a performance goal come first, so that an interrupted run
    /// still reports them.
    /// </summary>
    public static readonly ReportSection[] All =
    [
        new("cluster", "cluster --akkakv PATH", "--rounds 6", MinutesMax: 25),
        new("arrivals", "arrivals --akkakv PATH --clusters start", "", MinutesMax: 3),
        new("handshakes", "handshakes --akkakv PATH", "--seconds 120 --rounds 21", MinutesMax: 6),
        new("fsync", "fsync --akkakv PATH --clusters start --peers redis", "--seconds 10"),
        new("percentiles", "percentiles --akkakv PATH --clusters start --peers redis", "--rounds 4", MinutesMax: 5),
        new("kills", "kills --akkakv PATH --clients 8000", "--rounds 3", MinutesMax: 8),
        new("jobs", "jobs --akkakv PATH --clusters start,1 --peers redis", "--rounds 3", MinutesMax: 10),
        new("requests", "redis --akkakv PATH --peers redis,valkey,floor", "--rounds 21 --round-ms 20", MinutesMax: 12),
        new("garnet", "redis --akkakv PATH --peers garnet --shared --pipelines 16,64", "--rounds 13 --round-ms 30", MinutesMax: 6),
        new("sends", "sends --akkakv PATH", "", "--threads 2"),
        new("memory", "memory --akkakv PATH", "--kinds strings,expiring,hashes,zset", "--kinds strings,expiring,hashes,zset --count 50000"),
        new("commands", "commands --akkakv PATH", "", MinutesMax: 6),
        new("lua", "lua --akkakv PATH", "", MinutesMax: 8),
        new("documents", "documents --akkakv PATH", ""),
        new("series", "series --akkakv PATH", ""),
        new("vectors", "vectors --akkakv PATH --quantization Q8", "", MinutesMax: 10),
        new("vectors-float", "vectors --akkakv PATH --quantization NOQUANT", "", MinutesMax: 20),
        new("search", "search --akkakv PATH", "", MinutesMax: 5),
        new("rest", "rest --akkakv PATH", ""),
        new("quorum", "quorum --akkakv PATH", "--rounds 1 --seconds 1"),
        new("conditions", "conditions --akkakv PATH", "", MinutesMax: 30),
        new("pauses", "pauses --akkakv PATH", "--seconds 10"),
        new("failover", "failover --akkakv PATH --kind kill", "--trials 9", "--trials 1"),
        new("failover-async", "failover --akkakv PATH --kind kill --set akkakv.replication.quorum.nodes=", "--trials 9", "--trials 1"),
        new("fleet", "fleet --akkakv PATH", "--shards 100 --rounds 3 --seconds 5", "--shards 2 --quick --seconds 1", MinutesMax: 15),
        new("failover-other", "failover --akkakv PATH --kind stop,coordinated,command --redis 1", "--trials 3", "--trials 1"),
        new("start", "start --akkakv PATH", "--rounds 5"),
        new("rdb", "rdb --akkakv PATH", "--rounds 1"),
        new("backups", "backup --akkakv PATH --rounds 1", "--keys 200000", "--keys 5000"),
        new("replication", "replication --akkakv PATH", "--rounds 1"),
        new("large", "redis --akkakv PATH --peers redis,valkey --tests set_24k,get_24k,set_64k,get_64k,set_1m,get_1m,set_3m,get_3m --pipelines 1",
            "--rounds 9 --round-ms 60"),
        new("latency", "latency --akkakv PATH", "--rate 20000 --seconds 4 --keys 1000000", "--rate 1000 --seconds 1 --keys 1000"),
        new("router", "router --akkakv PATH", "--rounds 3 --seconds 1"),
        new("slots", "slots --akkakv PATH --rounds 1", "--keys 100000", "--keys 5000"),
        new("shards", "shards --akkakv PATH --rounds 1", "--keys 300000", "--keys 20000"),
        new("transactions", "transactions --akkakv PATH", "--seconds 15", "--shards 2 --quick --seconds 1", MinutesMax: 16),
        new("cache", "cache --akkakv PATH --policies allkeys-lru", "--seconds 12 --megabytes 20", "--seconds 2 --megabytes 20 --rate 1000"),
    ];

    public string Command(bool isSmoke) => $"{Mode} {(isSmoke ? Smoke : Full)}".TrimEnd();
}
