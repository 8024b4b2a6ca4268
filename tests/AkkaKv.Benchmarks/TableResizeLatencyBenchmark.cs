using System.Diagnostics;

namespace AkkaKv.Benchmarks;

/// <summary>
/// Checks that resizing the hash table never stalls a command: adds and removes keys, times every change, and prints the slowest. The same run is repeated, to
/// distinguish a change that is always slow from one that the machine delayed once. CPU time serves as a second check. Reading it takes a system call, so it is
/// measured per group of <see cref="KeyWriteLatencyRecorder.GroupSize"/> changes, which gives an upper bound for each change. A baseline of similar length on a
/// preallocated array shows the machine's own stalls, which a virtual machine counts as CPU time.
/// </summary>
internal static class TableResizeLatencyBenchmark
{
    private const int Rounds = 3;
    private const double LimitMicroseconds = 1000;

    /// <summary>Runs the probe. Returns 1 if some key change took longer than a millisecond in every repetition, and otherwise 0.</summary>
    public static int Execute(int keyCount)
    {
        using (var warmUp = new PrefilledBenchmarkStore(50_000))
        {
            Run(warmUp, new PreallocatedMemory(), new KeyWriteLatencyRecorder(warmUp.KeyCount), new KeyWriteLatencyRecorder(warmUp.KeyCount),
                new KeyWriteLatencyRecorder(warmUp.KeyCount));
        }

        // Free memory on another thread, as a node does.
        using var data = new PrefilledBenchmarkStore(
            keyCount, freesElsewhere: static memory => ThreadPool.UnsafeQueueUserWorkItem(static freed => freed.Dispose(), memory, preferLocal: false));
        var oldMemory = new PreallocatedMemory();
        KeyWriteLatencyRecorder alone = new(keyCount), adding = new(keyCount), removing = new(keyCount);
        for (var round = 0; round < Rounds; round++)
        {
            Run(data, oldMemory, alone, adding, removing);
        }

        Console.WriteLine($"{keyCount:N0} keys of {PrefilledBenchmarkStore.KeyLength} bytes with {PrefilledBenchmarkStore.ValueLength}-byte values, "
            + $"{Rounds} times; single changes, us");
        Console.WriteLine();
        Console.WriteLine(
            "| | slowest, each time | at key | 2nd | 10th | 100th | 1000th | slowest, once | at key | 2nd | 10th "
            + $"| processor time of {KeyWriteLatencyRecorder.GroupSize}, most, each time | once | at key | 2nd | 10th | wall s |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|");
        alone.Print("the machine alone");
        adding.Print("adding");
        removing.Print("removing");
        return Math.Max(adding.Slowest, removing.Slowest) <= LimitMicroseconds ? 0 : 1;
    }

    private static void Run(PrefilledBenchmarkStore data, PreallocatedMemory oldMemory, KeyWriteLatencyRecorder alone, KeyWriteLatencyRecorder adding,
        KeyWriteLatencyRecorder removing)
    {
        alone.Time((_, _) => oldMemory.Walk(), data);
        adding.Time(static (it, i) => it.Database.SetString(it.Key(i), it.Value, -1), data);
        removing.Time(static (it, i) => it.Database.Remove(it.Key(i)), data);
    }

    /// <summary>A preallocated array that serves as a baseline: a few random accesses to it take about as long as changing a key.</summary>
    private sealed class PreallocatedMemory
    {
        private const int StepsPerWalk = 3;

        private readonly long[] _cells = new long[64 * 1024 * 1024];
        private ulong _random = 1;

        public PreallocatedMemory() => Array.Fill(_cells, 1);

        public void Walk()
        {
            for (var i = 0; i < StepsPerWalk; i++)
            {
                _random = (_random * 6364136223846793005) + 1442695040888963407;
                _random += (ulong)_cells[_random >> 38]++;
            }
        }
    }

    /// <summary>Applies the same change to every key several times, and records each duration in microseconds.</summary>
    private sealed class KeyWriteLatencyRecorder(int keyCount)
    {
        /// <summary>The number of key changes whose processor time is measured together.</summary>
        public const int GroupSize = 32;

        private readonly MinMaxDurations _wall = new(keyCount);
        private readonly MinMaxDurations _processor = new((keyCount + GroupSize - 1) / GroupSize);
        private TimeSpan _total;

        /// <summary>The duration of the slowest key change in microseconds, taking each change's fastest repetition.</summary>
        public double Slowest => _wall.Least.Max();

        public void Time(Action<PrefilledBenchmarkStore, int> change, PrefilledBenchmarkStore data)
        {
            var begun = Stopwatch.GetTimestamp();
            for (var group = 0; group * GroupSize < keyCount; group++)
            {
                var used = ThreadCpuClock.Nanoseconds();
                var start = Stopwatch.GetTimestamp();
                for (var i = group * GroupSize; i < Math.Min(keyCount, (group + 1) * GroupSize); i++)
                {
                    change(data, i);
                    var end = Stopwatch.GetTimestamp();
                    _wall.Add(i, (float)Stopwatch.GetElapsedTime(start, end).TotalMicroseconds);
                    start = end;
                }

                _processor.Add(group, (ThreadCpuClock.Nanoseconds() - used) / 1000f);
            }

            _total += Stopwatch.GetElapsedTime(begun);
        }

        public void Print(string what)
        {
            var (each, once) = (Top(_wall.Least, 1000), Top(_wall.Most, 10));
            var (eachGroup, onceGroup) = (Top(_processor.Least, 1), Top(_processor.Most, 10));
            Console.WriteLine(
                $"| {what} | {each[0].Value:F0} | {each[0].Index:N0} | {each[1].Value:F0} | {each[9].Value:F0} | {each[99].Value:F1} | {each[^1].Value:F1} "
                + $"| {once[0].Value:F0} | {once[0].Index:N0} | {once[1].Value:F0} | {once[9].Value:F0} "
                + $"| {eachGroup[0].Value:F0} | {onceGroup[0].Value:F0} | {(long)onceGroup[0].Index * GroupSize:N0} | {onceGroup[1].Value:F0} | "
                + $"{onceGroup[9].Value:F0} | {_total.TotalSeconds:F0} |");
        }

        private static (int Index, float Value)[] Top(float[] values, int count) =>
            [.. Enumerable.Range(0, values.Length).OrderByDescending(index => values[index]).Take(count).Select(index => (index, values[index]))];
    }

    /// <summary>The shortest and longest duration of each timed operation across the benchmark's repetitions.</summary>
    private sealed class MinMaxDurations
    {
        public MinMaxDurations(int count)
        {
            (Least, Most) = (new float[count], new float[count]);
            Array.Fill(Least, float.MaxValue);
        }

        public float[] Least { get; }

        public float[] Most { get; }

        public void Add(int index, float microseconds)
        {
            Least[index] = Math.Min(Least[index], microseconds);
            Most[index] = Math.Max(Most[index], microseconds);
        }
    }
}
