using AkkaKv.Benchmarks;
using AkkaKv.Benchmarks.Backups;
using AkkaKv.Benchmarks.Cache;
using AkkaKv.Benchmarks.Conditions;
using AkkaKv.Benchmarks.Documents;
using AkkaKv.Benchmarks.Engine;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.Footprint;
using AkkaKv.Benchmarks.Latency;
using AkkaKv.Benchmarks.Persistence;
using AkkaKv.Benchmarks.Quorum;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Replication;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.Router;
using AkkaKv.Benchmarks.Scripts;
using AkkaKv.Benchmarks.Searches;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Benchmarks.Slots;
using AkkaKv.Benchmarks.Sweep;
using AkkaKv.Benchmarks.Vectors;
using AkkaKv.Benchmarks.WholeCluster;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Running;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

const string usage =
    $"""
    {BenchmarkReportOptions.Usage}
    --quick            time and allocated bytes of each operation in seconds; fails if one allocates that must not
    growth [KEYS]      the slowest single change while ten million keys are added and removed; fails if one took longer than a millisecond
    attach [KEYS]      the largest gap between answers of a master while a replica attaches to its million keys
    floor PORT         a server that only answers OK, until it is killed; the redis mode starts it
    {WholeClusterOptions.Usage}
    {SideBySideBenchmarkOptions.Usage}
    {CommandSweepBenchmark.Usage}
    {OverlappingSendsBenchmark.Usage}
    {LatencyBenchmarkOptions.Usage}
    {MemoryBenchmarkOptions.Usage}
    {ScriptBenchmarkOptions.Usage}
    {UndoCostBenchmark.Usage}
    {DocumentBenchmarkOptions.Usage}
    {TimeSeriesBenchmark.Usage}
    {VectorBenchmarkOptions.Usage}
    {SearchBenchmarkOptions.Usage}
    {FootprintBenchmarkOptions.Usage}
    {StartupBenchmarkOptions.Usage}
    {CacheBenchmarkOptions.Usage}
    {ProtectedEvictionBenchmark.Usage}
    {ChangeFeedBenchmark.Usage}
    {RdbBenchmarkOptions.Usage}
    {ReplicationBenchmarkOptions.Usage}
    {FailoverBenchmarkOptions.Usage}
    {QuorumBenchmarkOptions.Usage}
    {RouterBenchmarkOptions.Usage}
    {SlotMoveBenchmarkOptions.Usage}
    {ShardingBenchmarkOptions.Usage}
    {BackupBenchmarkOptions.Usage}
    {ConditionBenchmarkOptions.Usage}
    anything else      BenchmarkDotNet's own arguments, e.g. --filter '*'
    """;

try
{
    return args switch
    {
        ["--help" or "-h"] => Help(),
        ["--quick"] => QuickEngineBenchmark.Execute(),
        ["growth"] => TableResizeLatencyBenchmark.Execute(10_000_000),
        ["growth", "--quick"] => TableResizeLatencyBenchmark.Execute(1_000_000),
        ["growth", var keys] => TableResizeLatencyBenchmark.Execute(int.Parse(keys)),
        ["attach"] => ReplicaAttachLatencyBenchmark.Execute(1_000_000),
        ["attach", var keys] => ReplicaAttachLatencyBenchmark.Execute(int.Parse(keys)),
        ["cluster", .. var rest] => ClusterCostBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["arrivals", .. var rest] => ClientArrivalBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["percentiles", .. var rest] => ClusterLatencyBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["handshakes", .. var rest] => TlsHandshakeBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["fsync", .. var rest] => FsyncCostBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["kills", .. var rest] => KilledMasterBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["jobs", .. var rest] => JobRateBenchmark.Execute(WholeClusterOptions.Parse(rest)),
        ["redis", .. var rest] => ThroughputComparisonBenchmark.Execute(SideBySideBenchmarkOptions.Parse(rest)),
        ["commands", .. var rest] => CommandSweepBenchmark.Execute(rest),
        ["sends", .. var rest] => OverlappingSendsBenchmark.Execute(rest),
        ["floor", var port] => NoOpServer.Execute(int.Parse(port)),
        ["latency", .. var rest] => LatencyComparisonBenchmark.Execute(LatencyBenchmarkOptions.Parse(rest)),
        ["memory", .. var rest] => MemoryUsageBenchmark.Execute(MemoryBenchmarkOptions.Parse(rest)),
        ["lua", .. var rest] => ScriptBenchmark.Execute(ScriptBenchmarkOptions.Parse(rest)),
        ["undo", .. var rest] => UndoCostBenchmark.Execute(rest),
        ["documents", .. var rest] => JsonAndBloomBenchmark.Execute(DocumentBenchmarkOptions.Parse(rest)),
        ["series", .. var rest] => TimeSeriesBenchmark.Execute(rest),
        ["vectors", .. var rest] => VectorSearchBenchmark.Execute(VectorBenchmarkOptions.Parse(rest)),
        ["search", .. var rest] => SearchBenchmark.Execute(SearchBenchmarkOptions.Parse(rest)),
        ["rest", .. var rest] => IdleCostBenchmark.Execute(FootprintBenchmarkOptions.Parse(rest)),
        ["pauses", .. var rest] => GcPauseBenchmark.Execute(FootprintBenchmarkOptions.Parse(rest)),
        ["report", .. var rest] => BenchmarkReportRunner.Execute(BenchmarkReportOptions.Parse(rest)),
        ["start", .. var rest] => StartupTimeBenchmark.Execute(StartupBenchmarkOptions.Parse(rest)),
        ["cache", .. var rest] => CacheEvictionBenchmark.Execute(CacheBenchmarkOptions.Parse(rest)),
        ["protected", .. var rest] => ProtectedEvictionBenchmark.Execute(rest),
        ["feed", .. var rest] => ChangeFeedBenchmark.Execute(rest),
        ["rdb", .. var rest] => RdbSaveLoadBenchmark.Execute(RdbBenchmarkOptions.Parse(rest)),
        ["replication", .. var rest] => ReplicationComparisonBenchmark.Execute(ReplicationBenchmarkOptions.Parse(rest)),
        ["failover", .. var rest] => FailoverTrials.Execute(FailoverBenchmarkOptions.Parse(rest)),
        ["quorum", .. var rest] => QuorumWriteCostBenchmark.Execute(QuorumBenchmarkOptions.Parse(rest)),
        ["router", .. var rest] => RouterOverheadBenchmark.Execute(RouterBenchmarkOptions.Parse(rest)),
        ["slots", .. var rest] => SlotMoveBenchmark.Execute(SlotMoveBenchmarkOptions.Parse(rest)),
        ["shards", .. var rest] => ShardingOverheadBenchmark.Execute(ShardingBenchmarkOptions.Parse(rest)),
        ["transactions", .. var rest] => new CrossShardCostBenchmark(ShardingBenchmarkOptions.Parse(rest)).Execute(),
        ["fleet", .. var rest] => ManyShardsBenchmark.Execute(ShardingBenchmarkOptions.Parse(rest)),
        ["backup", .. var rest] => BackupBenchmarkOptions.Parse(rest).Execute(),
        ["conditions", .. var rest] => ConditionBenchmarkOptions.Parse(rest).Execute(),
        _ => RunBenchmarks(args),
    };
}
catch (Exception exception)
    when (exception is FormatException or InvalidOperationException or TimeoutException or IOException or System.Net.Sockets.SocketException)
{
    Console.Error.WriteLine(exception.Message);
    return 2;
}

static int Help()
{
    Console.WriteLine(usage);
    return 0;
}

static int RunBenchmarks(string[] args)
{
    // BenchmarkDotNet 0.15 does not know .NET 11, so it cannot build a separate program for each benchmark.
    var inProcess = DefaultConfig.Instance.AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance).AsMutator());
    var summaries = BenchmarkSwitcher.FromAssembly(typeof(PrefilledBenchmarkStore).Assembly).Run(args, inProcess);
    return summaries.Any(summary => summary.HasCriticalValidationErrors) ? 1 : 0;
}
