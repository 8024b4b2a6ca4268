using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Runner;

/// <summary>Selects seeds by the features of their simulations. The filter does not change a simulation, so a failing seed also fails without it.</summary>
/// <param name="text">A filter on features, such as <c>shards,drain/move-slots</c>: all terms must hold, and a slash separates alternatives.</param>
internal sealed class SeedFeatureFilter(string text)
{
    private const ulong SkippedMax = 200_000;

    /// <summary>The number of seeds sampled for their features. A feature name that none of them has is taken as misspelt.</summary>
    private const ulong SampleSize = 2_000;

    private readonly string[][] _terms = [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(term => term.Split('/'))];

    public static SortedSet<string> KnownWords()
    {
        var words = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        for (var seed = 0UL; seed < SampleSize; seed++)
        {
            words.UnionWith(ClusterSimulationRun.FeaturesOf(seed));
        }

        return words;
    }

    /// <summary>Returns a word of the filter that is not a feature of any sampled seed, or null.</summary>
    public string? FindUnknownWord()
    {
        var unseen = _terms.SelectMany(term => term).ToList();
        for (var seed = 0UL; seed < SampleSize && unseen.Count > 0; seed++)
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
