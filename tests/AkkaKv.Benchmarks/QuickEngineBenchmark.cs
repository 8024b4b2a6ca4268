using AkkaKv.Benchmarks.Engine;

namespace AkkaKv.Benchmarks;

/// <summary>
/// A benchmark of a few seconds that measures time and managed bytes per operation with the runtime's counters. It fails if an operation that must not allocate
/// does.
/// </summary>
internal static class QuickEngineBenchmark
{
    private const int KeyCount = 1_000_000;
    private const int Members = 10_000;
    private const int Operations = 1_000_000;
    private const int Rounds = 3;

    /// <summary>Runs all operations and prints a table. Returns 1 if an operation allocated that must not, and otherwise 0.</summary>
    public static int Execute()
    {
        using var text = new PrefilledBenchmarkStore(KeyCount);
        using var numbers = new PrefilledBenchmarkStore(KeyCount);
        text.Fill(text.Value);
        numbers.Fill("1"u8);
        Console.WriteLine($"{KeyCount:N0} keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values: "
            + $"{text.Store.UsedMemory / (double)KeyCount:F1} bytes per key");
        Console.WriteLine();
        Console.WriteLine("| operation | processor ns/op | bytes allocated per op |");
        Console.WriteLine("|---|---|---|");

        var clean = true;
        clean &= Measure("store: GET", text, BenchmarkedStoreOperations.Get);
        clean &= Measure("store: GET of an absent key", text, BenchmarkedStoreOperations.GetAbsent);
        clean &= Measure("store: overwrite SET", text, BenchmarkedStoreOperations.OverwriteSet);
        clean &= Measure("store: INCR", numbers, BenchmarkedStoreOperations.Increment);
        foreach (var workload in EngineBenchmarkWorkload.Strings)
        {
            clean &= Measure(text, workload);
        }

        clean &= Measure(numbers, new EngineBenchmarkWorkload("INCR of many keys", [], [$"INCR {PipelinedRequests.RandomKey}"]));
        clean &= Measure("store: DEL and SET", text, BenchmarkedStoreOperations.RemoveAndSet);
        clean &= Measure("store: SET of another length", text, BenchmarkedStoreOperations.ResizingSet);
        clean &= Measure("store: SET with expiry", text, BenchmarkedStoreOperations.OverwriteSetWithExpiry);
        foreach (var workload in EngineBenchmarkWorkload.Collections)
        {
            using var collection = new PrefilledBenchmarkStore(Members);
            clean &= Measure(collection, workload);
        }

        return clean ? 0 : 1;
    }

    private static bool Measure(PrefilledBenchmarkStore data, EngineBenchmarkWorkload workload)
    {
        var name = $"parser, engine, reply: {workload.Name}";
        PipelinedRequests requests;
        try
        {
            if (workload.Prepare.Length > 0)
            {
                var prepare = new PipelinedRequests(data, workload.Prepare);
                for (var i = 0; i < Members / PipelinedRequests.Pipeline; i++)
                {
                    prepare.ExecuteBatch();
                }
            }

            requests = new PipelinedRequests(data, workload.Commands);
        }
        catch (InvalidOperationException refusal)
        {
            Console.WriteLine($"| {name} | not served: {refusal.Message} | |");
            return true;
        }

        return Measure(name, () =>
        {
            for (var i = 0; i < Operations / PipelinedRequests.Pipeline; i++)
            {
                requests.ExecuteBatch();
            }
        });
    }

    private static bool Measure(string name, PrefilledBenchmarkStore data, Func<PrefilledBenchmarkStore, int> operation) => Measure(name, () =>
    {
        for (var i = 0; i < Operations; i++)
        {
            operation(data);
        }
    });

    private static bool Measure(string name, Action millionOperations)
    {
        // Run one unmeasured round, so that the code is JIT-compiled and one-off costs are paid, such as the first expiry or the first allocation of each size.
        millionOperations();
        var nanoseconds = new double[Rounds];
        var bytes = long.MaxValue;
        for (var round = 0; round < Rounds; round++)
        {
            var bytesBefore = GC.GetAllocatedBytesForCurrentThread();
            var start = ThreadCpuClock.Nanoseconds();
            millionOperations();
            nanoseconds[round] = (ThreadCpuClock.Nanoseconds() - start) / (double)Operations;
            // Take the minimum: the runtime's one-off allocations for recompiling code do not recur in every round.
            bytes = Math.Min(bytes, GC.GetAllocatedBytesForCurrentThread() - bytesBefore);
        }

        Array.Sort(nanoseconds);
        // Tolerate a small fraction of a byte per operation: that is the runtime's own occasional allocation, counted in 8 KB chunks. A real allocation takes
        // at least 24 bytes.
        var clean = bytes < Operations / 10;
        Console.WriteLine($"| {name} | {nanoseconds[Rounds / 2]:F0} | {bytes / (double)Operations:F3}{(clean ? "" : " **must be 0**")} |");
        return clean;
    }
}
