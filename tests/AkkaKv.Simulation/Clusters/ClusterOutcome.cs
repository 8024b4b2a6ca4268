using System.Security.Cryptography;
using System.Text;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Clusters;

/// <summary>The result of running one seed.</summary>
/// <param name="Seed">The seed.</param>
/// <param name="Violation">The broken promise; null: there was none.</param>
/// <param name="Trace">The trace of the run.</param>
/// <param name="Counts">How often each fault happened, and other figures.</param>
internal sealed record ClusterOutcome(ulong Seed, InvariantViolation? Violation, IReadOnlyList<string> Trace, IReadOnlyDictionary<string, long> Counts)
{
    /// <summary>The same for every run of a seed with the same trace level.</summary>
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

    /// <summary>The problem, and how to see it again.</summary>
    public string Describe() => $"""
        seed {Seed} failed: {Violation?.Message}
        replay it with: dotnet run -c Release --project tests/AkkaKv.Simulation -- --seed {Seed} --trace
        """;
}
