namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>A range of sorted set scores, with inclusive or exclusive ends.</summary>
/// <param name="Min">The lower end of the score range.</param>
/// <param name="Max">The upper end of the score range.</param>
/// <param name="WithoutMin">Whether the score range excludes <paramref name="Min"/>.</param>
/// <param name="WithoutMax">Whether the score range excludes <paramref name="Max"/>.</param>
public readonly record struct ScoreRange(double Min, double Max, bool WithoutMin, bool WithoutMax)
{
    /// <summary>Whether the range cannot contain any score.</summary>
    public bool IsEmpty => Min > Max || (Min == Max && (WithoutMin || WithoutMax));

    /// <summary>Whether a sorted set score is below the lower end of the range.</summary>
    public bool IsBefore(double score) => WithoutMin ? score <= Min : score < Min;

    /// <summary>Whether a sorted set score is above the upper end of the range.</summary>
    public bool IsAfter(double score) => WithoutMax ? score >= Max : score > Max;
}
