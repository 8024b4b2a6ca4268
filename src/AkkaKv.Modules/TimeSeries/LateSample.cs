namespace AkkaKv.Modules.TimeSeries;

/// <summary>A write at or before the newest time of a series. It can correct a bucket whose other samples retention has removed.</summary>
/// <param name="Written">The sample as it is stored now.</param>
/// <param name="Replaced">The value that its time had before, if any.</param>
internal readonly record struct LateSample(Sample Written, double? Replaced)
{
    /// <summary>Corrects an open bucket. A first value and a time-weighted average would need the removed samples.</summary>
    public void ApplyTo(ref BucketState state, Aggregator aggregator, long start)
    {
        if (aggregator is Aggregator.First or Aggregator.TimeWeightedAverage)
        {
            return;
        }

        if (Replaced is { } old)
        {
            state.Subtract(aggregator, old);
        }

        state.Add(aggregator, Written, start);
    }

    /// <summary>Corrects the value of a closed bucket. It stays as it is if the aggregator would need more than that value.</summary>
    public double ApplyTo(double result, Aggregator aggregator) => aggregator switch
    {
        Aggregator.Min when !double.IsNaN(Written.Value) => Math.Min(result, Written.Value),
        Aggregator.Max when !double.IsNaN(Written.Value) => Math.Max(result, Written.Value),
        _ when BucketState.StartsAtZero(aggregator) => result + (ShareOf(Written.Value, aggregator) - ShareOf(Replaced, aggregator)),
        _ => result,
    };

    /// <summary>What a sample adds to a sum or a count.</summary>
    private static double ShareOf(double? value, Aggregator aggregator) =>
        value is not { } number || !BucketState.Counts(aggregator, number) ? 0 : aggregator == Aggregator.Sum ? number : 1;
}
