using System.Diagnostics;
using System.Globalization;
using AkkaKv.Simulation.Clusters;
using TraceLevel = AkkaKv.Simulation.Engine.TraceLevel;

namespace AkkaKv.Simulation.Runner;

/// <summary>Which simulations a <see cref="SimulationBatch"/> runs.</summary>
internal sealed record SimulationBatchPlan
{
    public ulong From { get; init; } = 1;

    public ulong Count { get; init; } = ulong.MaxValue;

    public TimeSpan Duration { get; init; } = TimeSpan.MaxValue;

    public int Workers { get; init; } = Environment.ProcessorCount;

    public bool EndsAtFailure { get; init; }

    public SeedFeatureFilter Filter { get; init; } = new("");

    /// <summary>The names of the only faults to inject; null lets each seed choose its own.</summary>
    public IReadOnlyList<string>? Faults { get; init; }
}

/// <summary>Runs many simulations, several at a time. Some are run twice, and must give the same trace.</summary>
internal sealed class SimulationBatch(SimulationBatchPlan plan, TextWriter output)
{
    private const ulong TwiceEvery = 25;

    private readonly Lock _gate = new();
    private readonly Stopwatch _watch = new();
    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private ulong _next = plan.From;
    private ulong _taken;
    private int _done;
    private int _failed;

    /// <summary>Runs the simulations, and prints failures as they happen and a final report. Returns false if an invariant was violated.</summary>
    public bool Run()
    {
        _watch.Start();
        var threads = Enumerable.Range(0, plan.Workers).Select(number => new Thread(Work) { Name = $"world {number}" }).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        output.WriteLine(ClusterSimulationResult.Show(_counts));
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{_done} worlds of seeds {plan.From} to {_next - 1} in {_watch.Elapsed.TotalSeconds:F0} s; {_failed} seeds failed"));
        return _failed == 0 && _done > 0;
    }

    private void Work()
    {
        while (TakeSeed() is { } seed)
        {
            var isRepeated = seed % TwiceEvery == 0;
            var outcome = ClusterSimulationRun.Run(seed, isRepeated ? TraceLevel.Events : TraceLevel.None, plan.Faults);
            var problem = outcome.Violation is not null ? outcome.Describe()
                : isRepeated && ClusterSimulationRun.Run(seed, TraceLevel.Events, plan.Faults).TraceHash != outcome.TraceHash
                    ? $"seed {seed} failed: determinism: two runs give different traces"
                : null;
            Add(outcome, problem);
        }
    }

    private ulong? TakeSeed()
    {
        lock (_gate)
        {
            if (_watch.Elapsed >= plan.Duration || (plan.EndsAtFailure && _failed > 0) || _taken == plan.Count || plan.Filter.Next(_next) is not { } seed)
            {
                return null;
            }

            (_next, _taken) = (seed + 1, _taken + 1);
            return seed;
        }
    }

    private void Add(ClusterSimulationResult outcome, string? problem)
    {
        lock (_gate)
        {
            _done++;
            foreach (var (what, count) in outcome.Counts)
            {
                _counts[what] = _counts.GetValueOrDefault(what) + count;
            }

            if (problem is null)
            {
                return;
            }

            _failed++;
            output.WriteLine(problem);
        }
    }
}
