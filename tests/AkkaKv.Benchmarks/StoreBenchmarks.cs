using BenchmarkDotNet.Attributes;

namespace AkkaKv.Benchmarks;

/// <summary>Benchmarks the key-value store in isolation, with up to a million keys. Measures the time and the managed allocations per operation.</summary>
[MemoryDiagnoser]
public class StoreBenchmarks
{
    private PrefilledBenchmarkStore _text = null!;
    private PrefilledBenchmarkStore _numbers = null!;

    /// <summary>The number of keys in the store.</summary>
    [Params(10_000, 1_000_000)]
    public int Keys { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _text = new PrefilledBenchmarkStore(Keys);
        _text.Fill(_text.Value);
        _numbers = new PrefilledBenchmarkStore(Keys);
        _numbers.Fill("1"u8);
    }

    [GlobalCleanup]
    public void Cleanup()
    {
        _text.Dispose();
        _numbers.Dispose();
    }

    [Benchmark]
    public int Get() => BenchmarkedStoreOperations.Get(_text);

    [Benchmark]
    public int OverwriteSet() => BenchmarkedStoreOperations.OverwriteSet(_text);

    [Benchmark]
    public int Increment() => BenchmarkedStoreOperations.Increment(_numbers);

    [Benchmark]
    public int RemoveAndSet() => BenchmarkedStoreOperations.RemoveAndSet(_text);
}
