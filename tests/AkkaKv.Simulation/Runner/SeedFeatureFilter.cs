using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Runner;

/// <summary>Selects seeds by the features of their simulations. The filter does not change a simulation, so a failing seed also fails without it.</summary>
/// <param name="text">A filter on features, such as <c>shards,drain/move-slots</c>: all terms must hold, and a slash separates alternatives.</param>
internal sealed class SeedFeatureFilter(string text)
{
    private const ulong SkippedMax = 200_000;

    /// <summary>The number of seeds sampled for their features. A feature name that none of them has is taken as misspelt.</summary>
    private const int SampleSize = 2_000;

    private readonly string[][] _terms = [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(term => term.Split('/'))];

    /// <summary>Some features exist only from a high seed on, so that the lower seeds keep their worlds.</summary>
    private static IEnumerable<ulong> Sample =>
        Enumerable.Range(0, SampleSize).Select(seed => (ulong)seed).Concat([Clusters.LiveRuleWorlds.FirstSeed, Clusters.ProtectedQueueWorlds.FirstSeed])
            .Append(Clusters.FeedWorlds.FirstSeed);

    public static SortedSet<string> KnownWords()
    {
        var words = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var seed in Sample)
        {
            words.UnionWith(ClusterSimulationRun.FeaturesOf(seed));
        }

        return words;
    }

    /// <summary>Returns a word of the filter that is not a feature of any sampled seed, or null.</summary>
    public string? FindUnknownWord()
    {
        var unseen = _terms.SelectMany(term => term).ToList();
        foreach (var seed in Sample.TakeWhile(_ => unseen.Count > 0))
        {
            unseen.RemoveAll(ClusterSimulationRun.FeaturesOf(seed).Contains);
        }

        return unseen.FirstOrDefault();
    }

    /// <summary>
    /// Returns the first seed that matches the feature filter, starting at the given seed. Returns null if a bounded search finds none, which suggests that the
    /// filter's terms contradict each other.
    /// </summary>
    public ulong? Next(ulong from)
    {
        for (var seed = from; seed - from < SkippedMax; seed++)
        {
            if (_terms.Length == 0 || (ClusterSimulationRun.FeaturesOf(seed) is var features && _terms.All(term => term.Any(features.Contains))))
            {
                return seed;
            }
        }
        return null;
    }
}
