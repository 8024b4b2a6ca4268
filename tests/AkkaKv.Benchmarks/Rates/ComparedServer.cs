using System.Net.Sockets;
using AkkaKv.Benchmarks.Load;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>A server's role in the comparison.</summary>
internal enum ComparedServerKind
{
    Ours,
    Before,

    /// <summary>A Redis or Valkey server. AkkaKv is compared with the better of the two.</summary>
    Peer,
    Garnet,
    Floor,
}

/// <summary>
/// One server of a comparison, with its data set and its clients. Its process is frozen except while it is being measured, so it cannot disturb the other
/// servers.
/// </summary>
internal sealed class ComparedServer : IDisposable
{
    /// <summary>
    /// A server that needs more processor time than this for a small request is too slow to measure: one round with deep pipelines would take seconds.
    /// </summary>
    private const double TooSlowMicroseconds = 300;

    private const int WarmUpPassesMax = 8;

    /// <summary>The duration of unmeasured load after a server is unfrozen, during which overdue timers fire and the processor's caches fill.</summary>
    private static readonly TimeSpan LeadIn = TimeSpan.FromMilliseconds(15);

    private readonly ServerProcess _server;
    private readonly SideBySideBenchmarkOptions _options;
    private LoadGenerator? _generator;
    private ThroughputTestCase? _test;
    private long _added;
    private long _removed;

    public ComparedServer(ComparedServerKind side, ServerProcess server, SideBySideBenchmarkOptions options)
    {
        (Side, _server, _options) = (side, server, options);
        Name = side switch { ComparedServerKind.Before => "before", ComparedServerKind.Floor => "floor", _ => ComparedServerExecutables.Describe(server) };
        server.Freeze(true);
    }

    public ComparedServerKind Side { get; }

    public string Name { get; }

    public TimeSpan CompilerTime => _server.CompilerTime;

    private ThroughputTestCase Test => _test ?? throw new InvalidOperationException("No test is prepared.");

    private int Keys => Math.Min(_options.Keys, Test.KeysMax);

    /// <summary>
    /// The number of keys or elements that the server holds before each measurement. It must be enough that pops never find the data set empty.
    /// </summary>
    private long Stock =>
        Test.Effect == DataSetGrowthKind.Shrinks ? Math.Max(Keys, 10L * Math.Max(2 * _options.Requests, _options.Pipelines.Append(16).Max())) : Keys;

    /// <summary>Fills the data set and warms the server up. Returns null on success, or the reason why the server cannot take part in this benchmark.</summary>
    public string? Prepare(ThroughputTestCase test) => InTurn(test, () =>
    {
        using var connection = new RespConnection(_server.Port);
        if (!connection.Serves(test.Command))
        {
            return "not served";
        }

        if (_test is not { Effect: DataSetGrowthKind.None } || test.Effect != DataSetGrowthKind.None || _test.Fill != test.Fill)
        {
            connection.Call("FLUSHALL SYNC");
            _added = _removed = 0;
        }

        if (test.Command == "EVALSHA")
        {
            connection.Call("SCRIPT", "LOAD", ThroughputTestCase.Script);
        }

        var isFirst = _test is null;
        _test = test;
        if (Side == ComparedServerKind.Garnet && !test.IsLarge && IsTooSlow())
        {
            return $"more than {TooSlowMicroseconds} µs for a request";
        }

        _generator?.Dispose();
        _generator = new LoadGenerator(_server.Port, test.Connections);
        WarmUp(isFirst);
        return null;
    });

    /// <summary>Measures one round of the prepared test.</summary>
    public ThroughputRoundResult Measure(int pipeline) => InTurn(Test, () =>
    {
        var batch = Batch(pipeline);
        RestoreData();
        Run(_generator!, batch, LeadIn, Test.Effect == DataSetGrowthKind.Shrinks ? Stock / 5 : long.MaxValue);
        return _options.Requests == 0
            ? Run(_generator!, batch, _options.RoundTime)
            : Run(_generator!, batch, TimeSpan.MaxValue, (pipeline == 1 ? 1L : 10L) * _options.Requests / Test.Weight);
    });

    public void Dispose()
    {
        _generator?.Dispose();
        _server.Dispose();
    }

    /// <summary>Loads the server until .NET has optimised its hot code: the request path during the first test, and later each command's own code.</summary>
    private void WarmUp(bool isFirst)
    {
        if (Side is ComparedServerKind.Peer or ComparedServerKind.Floor)
        {
            LoadFor(_options.WarmUp / 3, _options.Pipelines);
            return;
        }

        // Warm up without pipelining, so that code that runs once per batch is called often enough for .NET to optimise it soon.
        if (isFirst)
        {
            LoadFor(_options.WarmUp * 5, [1]);
        }

        // Warm up until two passes in a row show almost no JIT compilation. One such pass is not enough, because .NET's tiered compilation waits a while before
        // it starts counting calls.
        for (var (pass, quiet) = (0, 0); pass < WarmUpPassesMax && quiet < 2; pass++)
        {
            var before = _server.CompilerTime;
            LoadFor(_options.WarmUp, _options.Pipelines);
            quiet = _server.CompilerTime - before < _options.WarmUp / 50 ? quiet + 1 : 0;
        }
    }

    private void LoadFor(TimeSpan time, int[] pipelines)
    {
        RestoreData();
        foreach (var batch in pipelines.Select(Batch))
        {
            for (var left = time / pipelines.Length; left > TimeSpan.Zero; RestoreData())
            {
                left -= TimeSpan.FromSeconds(Run(_generator!, batch, left).Seconds);
            }
        }
    }

    private bool IsTooSlow()
    {
        RestoreData();
        using var generator = new LoadGenerator(_server.Port, 1);
        return Enumerable.Range(0, 5).All(_ => Run(generator, Batch(16), TimeSpan.Zero).ProcessorMicroseconds > TooSlowMicroseconds);
    }

    // Builds the benchmark's batch of requests. For the no-op baseline server, XADD's * argument is replaced, because that server would count it as the
    // start of another request.
    private RequestBatch Batch(int pipeline) => new(Side == ComparedServerKind.Floor ? Test.Request.Replace('*', '0') : Test.Request, pipeline, Keys);

    private void RestoreData()
    {
        var missing = Stock - (_added - _removed);
        if (Test.Effect == DataSetGrowthKind.Grows)
        {
            using var connection = new RespConnection(_server.Port);
            connection.Call("DEL", Test.Request.Split(' ')[1]);
        }
        else if (Test.Fill is { } fill && missing > 0 && Side != ComparedServerKind.Floor)
        {
            LoadGenerator.Fill(_server.Port, fill, missing, first: _added);
        }

        _added += missing;
    }

    private ThroughputRoundResult Run(LoadGenerator generator, RequestBatch batch, TimeSpan time, long requestsMax = long.MaxValue)
    {
        var shrinks = Test.Effect == DataSetGrowthKind.Shrinks;
        var before = SettledProcessorTime();
        var result = generator.Run(batch, time, shrinks ? Math.Min(requestsMax, _added - _removed) : requestsMax);
        var used = SettledProcessorTime() - before;
        if (shrinks)
        {
            _removed += result.Requests;
        }

        return new ThroughputRoundResult(
            result.Seconds, result.Rate, used.TotalMicroseconds / result.Requests, result.GeneratorLoad,
            result.Latencies.Percentile(0.5) / 1e6, result.Latencies.Percentile(0.99) / 1e6, result.Latencies.Max / 1e6);
    }

    /// <summary>Reads the server's processor time after a short pause, because the kernel's figure for a running thread lags by up to one tick.</summary>
    private TimeSpan SettledProcessorTime()
    {
        Thread.Sleep(1);
        return _server.ProcessorTime;
    }

    private T InTurn<T>(ThroughputTestCase test, Func<T> work)
    {
        _server.Freeze(false);
        try
        {
            return work();
        }
        catch (Exception failure) when (failure is InvalidOperationException or TimeoutException or IOException or SocketException)
        {
            throw new InvalidOperationException($"{test.Name} on {Name}: {failure.Message}", failure);
        }
        finally
        {
            _server.Freeze(true);
        }
    }
}
