using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Search.Matching;

/// <summary>A document that matches a query.</summary>
/// <param name="Document">The matching document's id.</param>
/// <param name="Score">The document's relevance score; 0 with <see cref="Scorer.None"/>.</param>
/// <param name="Distances">
/// One vector distance for each of <see cref="QueryMatcher.DistanceNames"/>; NaN if the document matches without that clause. The caller may keep the array.
/// </param>
public readonly record struct ScoredDocumentMatch(int Document, double Score, double[] Distances);
