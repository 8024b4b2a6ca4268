using AkkaKv.Benchmarks;
using AkkaKv.Benchmarks.Backups;
using AkkaKv.Benchmarks.Cache;
using AkkaKv.Benchmarks.Documents;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Benchmarks.Footprint;
using AkkaKv.Benchmarks.Latency;
using AkkaKv.Benchmarks.Persistence;
using AkkaKv.Benchmarks.Quorum;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Replication;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.Router;
using AkkaKv.Benchmarks.Searches;
using AkkaKv.Benchmarks.SideBySide;
using AkkaKv.Benchmarks.Slots;
using AkkaKv.Benchmarks.Vectors;
using BenchmarkDotNet.Running;

const string usage =
    $"""
    {ReportOptions.Usage}
    --quick            time and allocated bytes of each operation in seconds; fails if one allocates that must not
    growth [KEYS]      the slowest single change while ten million keys are added and removed; fails if one took longer than a millisecond
    attach [KEYS]      the largest gap between answers of a master while a replica attaches to its million keys
    floor PORT         a server that only answers OK, until it is killed; the redis mode starts it
    {SideBySideOptions.Usage}
    {LatencyOptions.Usage}
    {MemoryOptions.Usage}
    {DocumentOptions.Usage}
    {VectorOptions.Usage}
    {SearchOptions.Usage}
    {FootprintOptions.Usage}
    {StartupBenchmarkOptions.Usage}
    {CacheOptions.Usage}
    {RdbOptions.Usage}
    {ReplicationOptions.Usage}
    {FailoverOptions.Usage}
    {QuorumOptions.Usage}
    {RouterOptions.Usage}
    {SlotsOptions.Usage}
    {ShardsOptions.Usage}
    {BackupOptions.Usage}
    anything else      BenchmarkDotNet's own arguments, e.g. --filter '*'
    """;

try
{
    return args switch
    {
        ["--help" or "-h"] => Help(),
        ["--quick"] => QuickEngineBenchmark.Execute(),
        ["growth"] => TableResizeLatencyProbe.Execute(10_000_000),
        ["growth", "--quick"] => TableResizeLatencyProbe.Execute(1_000_000),
        ["growth", var keys] => TableResizeLatencyProbe.Execute(int.Parse(keys)),
        ["attach"] => ReplicaAttachLatencyProbe.Execute(1_000_000),
        ["attach", var keys] => ReplicaAttachLatencyProbe.Execute(int.Parse(keys)),
        ["redis", .. var rest] => RateComparison.Execute(SideBySideOptions.Parse(rest)),
        ["floor", var port] => NoOpServer.Execute(int.Parse(port)),
        ["latency", .. var rest] => LatencyComparison.Execute(LatencyOptions.Parse(rest)),
        ["memory", .. var rest] => MemoryComparison.Execute(MemoryOptions.Parse(rest)),
        ["documents", .. var rest] => DocumentComparison.Execute(DocumentOptions.Parse(rest)),
        ["vectors", .. var rest] => VectorComparison.Execute(VectorOptions.Parse(rest)),
        ["search", .. var rest] => SearchProbe.Execute(SearchOptions.Parse(rest)),
        ["rest", .. var rest] => IdleCostProbe.Execute(FootprintOptions.Parse(rest)),
        ["pauses", .. var rest] => GcPauseProbe.Execute(FootprintOptions.Parse(rest)),
        ["report", .. var rest] => ReportRun.Execute(ReportOptions.Parse(rest)),
        ["start", .. var rest] => StartupTimeComparison.Execute(StartupBenchmarkOptions.Parse(rest)),
        ["cache", .. var rest] => CacheComparison.Execute(CacheOptions.Parse(rest)),
        ["rdb", .. var rest] => RdbComparison.Execute(RdbOptions.Parse(rest)),
        ["replication", .. var rest] => ReplicationComparison.Execute(ReplicationOptions.Parse(rest)),
        ["failover", .. var rest] => FailoverTrials.Execute(FailoverOptions.Parse(rest)),
        ["quorum", .. var rest] => QuorumComparison.Execute(QuorumOptions.Parse(rest)),
        ["router", .. var rest] => RouterComparison.Execute(RouterOptions.Parse(rest)),
        ["slots", .. var rest] => SlotMoveComparison.Execute(SlotsOptions.Parse(rest)),
        ["shards", .. var rest] => ShardsComparison.Execute(ShardsOptions.Parse(rest)),
        ["fleet", .. var rest] => ManyShardsProbe.Execute(ShardsOptions.Parse(rest)),
        ["backup", .. var rest] => BackupOptions.Parse(rest).Execute(),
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
    var summaries = BenchmarkSwitcher.FromAssembly(typeof(Dataset).Assembly).Run(args);
    return summaries.Any(summary => summary.HasCriticalValidationErrors) ? 1 : 0;
}
