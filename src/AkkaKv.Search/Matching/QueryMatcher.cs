using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching;

/// <summary>Finds the documents that match a query. Their ids and keys stay valid until it is disposed of.</summary>
public sealed class QueryMatcher : IDisposable
{
    /// <summary>Prepares a query.</summary>
    public QueryMatcher(SearchIndex index, Query query, QueryScope scope, Scorer scorer)
    {
        DistanceNames = DistanceNamesOf(query);
    }

    /// <summary>The names of <see cref="Match.Distances"/>.</summary>
    public IReadOnlyList<string> DistanceNames { get; }

    /// <summary>The names of a query's distances: first that of KNN, if there is such a clause, then those of vector ranges that have one.</summary>
    public static IReadOnlyList<string> DistanceNamesOf(Query query) => query.Nearest is { } nearest ? [nearest.DistanceName] : [];

    /// <summary>
    /// Gives each visible match once to <paramref name="accept"/>, until that returns false. With KNN they come by distance and then by key, otherwise in no order.
    /// A step allows about a microsecond for each call; a caller that needs longer reports it by <see cref="Charge"/>.
    /// </summary>
    public IEnumerable<Step> Run(Func<Match, bool> accept) => [];

    /// <summary>Counts the caller's work for a match, so that the step ends sooner.</summary>
    public void Charge(int microseconds)
    {
    }

    /// <summary>Whether a document, as it is now, is visible and matches the filter. Its score and distances are computed anew.</summary>
    public bool Recheck(int document, out Match match)
    {
        match = default;
        return false;
    }

    /// <summary>Lets the index reuse the ids of documents that were removed meanwhile.</summary>
    public void Dispose()
    {
    }
}
