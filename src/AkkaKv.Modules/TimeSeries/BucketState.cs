namespace AkkaKv.Modules.TimeSeries;

/// <summary>The running aggregation of one bucket. It holds the same sums as Redis's rules, because files carry the state of an open bucket.</summary>
internal struct BucketState
{
    /// <summary>The samples that count for the aggregator. NaN counts only for COUNTNAN and COUNTALL.</summary>
    public long Count;

    /// <summary>The sum, the first or last value, or the area under the line through the samples.</summary>
    public double Value;
    public double Squares;
    public double Min;
    public double Max;

    /// <summary>Whether <see cref="Value"/> is the average itself, because the sum would overflow.</summary>
    public bool IsAverage;

    /// <summary>Whether a sample precedes the bucket, so that the area begins at the bucket's edge.</summary>
    public bool HasPredecessor;

    /// <summary>The sample at which the area ends so far, or the one that precedes the bucket.</summary>
    public Sample Previous;

    /// <summary>The time at which the area begins.</summary>
    public long AreaStart;

    /// <summary>Begins a bucket. Only the time-weighted average uses the sample that precedes it.</summary>
    public BucketState(Sample? predecessor) => (HasPredecessor, Previous) = (predecessor is not null, predecessor ?? default);

    /// <summary>The sample that precedes the next bucket of a time-weighted average.</summary>
    public readonly Sample? Newest => Count > 0 || HasPredecessor ? Previous : null;

    /// <summary>Whether an aggregator gives 0 for a bucket without samples. The others give NaN.</summary>
    public static bool StartsAtZero(Aggregator aggregator) => aggregator is Aggregator.Sum or Aggregator.Count or Aggregator.CountNaN or Aggregator.CountAll;

    /// <summary>Whether an aggregator takes a value into account.</summary>
    public static bool Counts(Aggregator aggregator, double value) =>
        aggregator == Aggregator.CountAll || double.IsNaN(value) == (aggregator == Aggregator.CountNaN);

    /// <summary>The value at a time on the line through two samples.</summary>
    public static double Interpolate(Sample one, Sample other, long time) =>
        one.Value + ((time - one.Time) * (other.Value - one.Value) / (other.Time - one.Time));

    /// <summary>Adds the next sample. Samples may come in either order of time; <paramref name="edge"/> is the bucket's edge before the first.</summary>
    public void Add(Aggregator aggregator, Sample sample, long edge)
    {
        var value = sample.Value;
        if (!Counts(aggregator, value))
        {
            return;
        }

        switch (aggregator)
        {
            case Aggregator.Min or Aggregator.Max or Aggregator.Range:
                (Min, Max) = Count == 0 ? (value, value) : (Math.Min(Min, value), Math.Max(Max, value));
                break;
            case Aggregator.First or Aggregator.Last:
                Value = Count == 0 || aggregator == Aggregator.Last ? value : Value;
                break;
            case Aggregator.Average:
                AddToAverage(value);
                break;
            case Aggregator.TimeWeightedAverage:
                AddToArea(sample, edge);
                break;
            default:
                Value += value;
                Squares += value * value;
                break;
        }

        Count++;
    }

    /// <summary>Takes a value out of the count and the sums again. The extremes stay. Not for aggregators that depend on the order.</summary>
    public void Subtract(Aggregator aggregator, double value)
    {
        if (Count > 0 && Counts(aggregator, value))
        {
            Count--;
            Value = Count == 0 ? 0 : IsAverage ? Value + ((Value / Count) - (value / Count)) : Value - value;
            Squares = Count == 0 ? 0 : Squares - (value * value);
        }
    }

    /// <summary>The bucket's value. With a sample that follows the bucket, a time-weighted average extends to <paramref name="edge"/>.</summary>
    public readonly double Result(Aggregator aggregator, Sample? successor = null, long edge = 0) => aggregator switch
    {
        _ when Count == 0 => StartsAtZero(aggregator) ? 0 : double.NaN,
        Aggregator.Min => Min,
        Aggregator.Max => Max,
        Aggregator.Range => Max - Min,
        Aggregator.Average => IsAverage ? Value : Value / Count,
        Aggregator.Count or Aggregator.CountNaN or Aggregator.CountAll => Count,
        Aggregator.PopulationVariance => Variance(ofSample: false),
        Aggregator.SampleVariance => Variance(ofSample: true),
        Aggregator.PopulationDeviation => Math.Sqrt(Variance(ofSample: false)),
        Aggregator.SampleDeviation => Math.Sqrt(Variance(ofSample: true)),
        Aggregator.TimeWeightedAverage => WeightedAverage(successor, edge),
        _ => Value,
    };

    private static double Distance(long one, long other) => Math.Abs((double)(other - one));

    private static double Area(Sample one, Sample other) => (one.Value + other.Value) * Distance(one.Time, other.Time) / 2;

    private void AddToAverage(double value)
    {
        if (!IsAverage && double.IsFinite(Value + value))
        {
            Value += value;
            return;
        }

        double count = Count + 1;
        Value = (IsAverage ? Value * (Count / count) : Value / count) + (value / count);
        IsAverage = true;
    }

    private void AddToArea(Sample sample, long edge)
    {
        if (Count == 0)
        {
            Previous = HasPredecessor ? new Sample(edge, Interpolate(Previous, sample, edge)) : sample;
            AreaStart = Previous.Time;
        }

        Value += Area(Previous, sample);
        Previous = sample;
    }

    private readonly double WeightedAverage(Sample? successor, long edge)
    {
        var end = successor is { } next ? new Sample(edge, Interpolate(Previous, next, edge)) : Previous;
        return end.Time == AreaStart ? Previous.Value : (Value + Area(Previous, end)) / Distance(AreaStart, end.Time);
    }

    /// <summary>The terms are rounded in the order that gives Redis's digits. Rounding can make their sum slightly negative.</summary>
    private readonly double Variance(bool ofSample)
    {
        var mean = Value / Count;
        var variance = Math.Max(0, (Squares - (2 * Value * Value / Count) + (mean * mean * Count)) / Count);
        return Count == 1 ? 0 : ofSample ? variance * Count / (Count - 1) : variance;
    }
}
