namespace AkkaKv.Search.Matching;

/// <summary>A document that matches a query.</summary>
/// <param name="Document">Its id.</param>
/// <param name="Score">Its relevance; 0 with <see cref="Scorer.None"/>.</param>
/// <param name="Distances">
/// One for each of <see cref="QueryMatcher.DistanceNames"/>; NaN where the document matches without that clause. The caller may keep the array.
/// </param>
public readonly record struct Match(int Document, double Score, double[] Distances);
