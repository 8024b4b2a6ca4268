using System.Globalization;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Running;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>Reads the arguments of one REDUCE.</summary>
internal sealed class ReducerParser(string function, string[] arguments, Func<string, int> columnOf)
{
    private int _position;

    /// <summary>Parses the arguments of a REDUCE clause, and returns a factory that creates its reducer each time the aggregation runs.</summary>
    public static Func<AggregationBudget, Reducer> Parse(string function, string[] arguments, Func<string, int> columnOf)
    {
        var parser = new ReducerParser(function, arguments, columnOf);
        Func<AggregationBudget, Reducer> create = parser.Read();
        return parser._position == arguments.Length
            ? create
            : throw new SearchException($"Unknown argument `{arguments[parser._position]}` at position {parser._position} for {function}");
    }

    private static Func<AggregationBudget, Reducer> With(int column, Func<int, AggregationBudget, Reducer> create) => budget => create(column, budget);

    private Func<AggregationBudget, Reducer> Read() => function.ToUpperInvariant() switch
    {
        "COUNT" => arguments.Length == 0
            ? budget => new NumberReducer(NumericStatistic.Count, AggregationPipeline.RankColumn, budget)
            : throw new SearchException("Count accepts 0 values only"),
        "SUM" => ReadStatistic(NumericStatistic.Sum),
        "AVG" => ReadStatistic(NumericStatistic.Average),
        "MIN" => ReadStatistic(NumericStatistic.Minimum),
        "MAX" => ReadStatistic(NumericStatistic.Maximum),
        "STDDEV" => ReadStatistic(NumericStatistic.StandardDeviation),
        "COUNT_DISTINCT" => With(ReadColumn(), (column, budget) => new DistinctReducer(column, budget)),
        "COUNT_DISTINCTISH" => With(ReadColumn(), (column, budget) => new DistinctEstimateReducer(column, budget)),
        "TOLIST" => With(ReadColumn(), (column, budget) => new ToListReducer(column, budget)),
        "QUANTILE" => ReadQuantile(),
        "RANDOM_SAMPLE" => ReadSample(),
        "FIRST_VALUE" => ReadFirstValue(),
        "HLL" or "HLL_SUM" or "COLLECT" => throw new SearchException($"The reducer {function} is not supported"),
        _ => throw new SearchException($"No such reducer: {function}"),
    };

    private Func<AggregationBudget, Reducer> ReadStatistic(NumericStatistic statistic) =>
        With(ReadColumn(), (column, budget) => new NumberReducer(statistic, column, budget));

    private Func<AggregationBudget, Reducer> ReadQuantile()
    {
        int column = ReadColumn();
        double share = ReadNumber();
        if (share is not (>= 0 and <= 1))
        {
            throw new SearchException("Percentage must be between 0.0 and 1.0");
        }

        // QUANTILE's third argument sets the accuracy of Redis's estimate. Validate it but ignore it, because AkkaKv computes the exact quantile.
        if (_position < arguments.Length && !(ReadNumber() >= 1))
        {
            throw new SearchException("Invalid resolution");
        }

        return budget => new QuantileReducer(column, share, budget);
    }

    private Func<AggregationBudget, Reducer> ReadSample()
    {
        int column = ReadColumn();
        double size = ReadNumber();
        return size < 0 || !double.IsInteger(size) ? throw new SearchException("Bad arguments for <sample size>: Value is outside acceptable bounds")
            : size > AggregateLimits.SampleSizeMax ? throw new SearchException("Sample size too large")
            : budget => new RandomSampleReducer(column, (int)size, budget);
    }

    private Func<AggregationBudget, Reducer> ReadFirstValue()
    {
        int column = ReadColumn();
        SortColumn? by = TryTake("BY") ? new SortColumn(ReadColumn(), IsDescending: !TryTake("ASC") && TryTake("DESC")) : null;
        return budget => new FirstValueReducer(column, by, budget);
    }

    private int ReadColumn()
    {
        string name = Next();
        return columnOf(name.StartsWith('@') ? name[1..] : name);
    }

    private double ReadNumber() => double.TryParse(Next(), NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
        ? number
        : throw new SearchException($"Bad arguments for {function}: Could not convert argument to expected type");

    private string Next() => _position < arguments.Length ? arguments[_position++] : throw new SearchException($"Missing arguments for {function}");

    private bool TryTake(string word)
    {
        bool isThere = _position < arguments.Length && arguments[_position].Equals(word, StringComparison.OrdinalIgnoreCase);
        _position += isThere ? 1 : 0;
        return isThere;
    }
}
