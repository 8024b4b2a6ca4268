using System.Security.Cryptography;
using System.Text;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Clusters;

/// <summary>The result of the simulation run for one random seed.</summary>
/// <param name="Seed">The random seed of the simulation run.</param>
/// <param name="Violation">The invariant violation that ended the run; null if there was none.</param>
/// <param name="Trace">The trace lines of the simulation run.</param>
/// <param name="Counts">How often each fault happened, and other figures.</param>
internal sealed record ClusterSimulationResult(ulong Seed, InvariantViolation? Violation, IReadOnlyList<string> Trace, IReadOnlyDictionary<string, long> Counts)
{
    /// <summary>The prefix of the counts that say how often a checker could not decide.</summary>
    public const string GaveUp = "gave up on ";

    /// <summary>A hash of the trace, equal for every run of a seed with the same trace level.</summary>
    public string TraceHash
    {
        get
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var line in Trace.Concat(Counts.Select(count => count.ToString())))
            {
                hash.AppendData(Encoding.UTF8.GetBytes(line + '\n'));
            }

            return Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 8));
        }
    }

    /// <summary>Lists counts on one line, and on a second how often the checkers gave up.</summary>
    public static string Show(IReadOnlyDictionary<string, long> counts) => string.Join('\n', counts
        .GroupBy(count => count.Key.StartsWith(GaveUp, StringComparison.Ordinal), count => $"{count.Key} {count.Value}")
        .OrderBy(line => line.Key)
        .Select(line => string.Join(", ", line)));

    /// <summary>Describes the run's violation, and how to reproduce it.</summary>
    public string Describe() => $"""
        seed {Seed} failed: {Violation?.Message}
        replay it with: dotnet run -c Release --project tests/AkkaKv.Simulation -- --seed {Seed} --trace
        """;
}
