using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>How a member's scores from several inputs are combined.</summary>
internal enum ScoreAggregation
{
    Sum,
    Min,
    Max,

    /// <summary>AGGREGATE COUNT: a member's score is the sum of the weights of the input sets that contain it.</summary>
    Count,
}

/// <summary>The options that a command of the ZUNION family accepts.</summary>
[Flags]
internal enum AggregateOptionFlags
{
    None = 0,

    /// <summary>The command accepts WEIGHTS and AGGREGATE.</summary>
    Scores = 1,

    /// <summary>The command accepts WITHSCORES.</summary>
    WithScores = 2,

    /// <summary>The sorted set command accepts a LIMIT option, as ZINTERCARD does.</summary>
    Limit = 4,
}

/// <summary>The arguments of ZUNION, ZINTER, ZDIFF, their STORE forms and ZINTERCARD: numkeys key [key ...] and options.</summary>
internal sealed class SortedSetCombineArguments
{
    private SortedSetCombineArguments(SortedSetOperationInput[] sources)
    {
        Sources = sources;
    }

    /// <summary>The input sets in request order.</summary>
    public SortedSetOperationInput[] Sources { get; }

    /// <summary>How a member's scores are combined, from the AGGREGATE option.</summary>
    public ScoreAggregation Aggregate { get; private set; }

    /// <summary>Whether the request has AGGREGATE COUNT, which Redis 7.0 refuses even if a later AGGREGATE overrides it.</summary>
    public bool HasAggregateCount { get; private set; }

    /// <summary>WITHSCORES: the reply includes the members' scores.</summary>
    public bool WithScores { get; private set; }

    /// <summary>ZINTERCARD's LIMIT on the count; 0 for no limit.</summary>
    public long Limit { get; private set; }

    /// <summary>Parses the arguments starting at numkeys, and looks up the input keys. On failure, writes the error and returns null.</summary>
    public static SortedSetCombineArguments? TryRead(CommandContext context, int numkeysIndex, AggregateOptionFlags words)
    {
        if (!context.TryReadInteger(numkeysIndex, out long count))
        {
            return null;
        }

        if (count < 1)
        {
            context.Reply.Error($"ERR at least 1 input key is needed for '{context.Row.FullName}' command");
            return null;
        }

        int first = numkeysIndex + 1;
        if (count > context.Args.Count - first)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return null;
        }

        SortedSetOperationInput[] sources = new SortedSetOperationInput[count];
        for (int i = 0; i < sources.Length; i++)
        {
            KeyValueEntry entry = context.LookupRead(context.Args[first + i]);
            if (entry.Exists && entry.Type is not (DataType.ZSet or DataType.Set))
            {
                context.Reply.Error(CommonErrorReplies.WrongType);
                return null;
            }

            sources[i] = new SortedSetOperationInput(entry, 1);
        }

        SortedSetCombineArguments request = new(sources);
        return request.TryReadWords(context, first + sources.Length, words) ? request : null;
    }

    /// <summary>Sorts the inputs by size, smallest first. Redis adds scores in this order, and floating-point sums depend on the order.</summary>
    public void SortByCount(Database database)
    {
        // Insertion sort: the inputs are few, and the sort must be stable.
        for (int i = 1; i < Sources.Length; i++)
        {
            SortedSetOperationInput source = Sources[i];
            long count = source.Count(database);
            int position = i;
            for (; position > 0 && Sources[position - 1].Count(database) > count; position--)
            {
                Sources[position] = Sources[position - 1];
            }

            Sources[position] = source;
        }
    }

    /// <summary>A member's weighted score from one input. It is NaN for an infinite score with weight 0.</summary>
    public double Weigh(double weight, double score) => Aggregate == ScoreAggregation.Count ? weight : weight * score;

    /// <summary>Combines two scores of a sorted set member as the AGGREGATE option says. The sum of positive and negative infinity is 0.</summary>
    public double Combine(double score, double other)
    {
        switch (Aggregate)
        {
            case ScoreAggregation.Min:
                return other < score ? other : score;
            case ScoreAggregation.Max:
                return other > score ? other : score;
            default:
                double sum = score + other;
                return double.IsNaN(sum) ? 0 : sum;
        }
    }

    private bool TryReadWords(CommandContext context, int first, AggregateOptionFlags words)
    {
        for (int i = first; i < context.Args.Count;)
        {
            int rest = context.Args.Count - i - 1;
            if ((words & AggregateOptionFlags.Scores) != 0 && rest >= Sources.Length && context.IsWord(i, "WEIGHTS"u8))
            {
                if (!TryReadWeights(context, i + 1))
                {
                    return false;
                }

                i += Sources.Length + 1;
            }
            else if ((words & AggregateOptionFlags.Scores) != 0 && rest >= 1 && context.IsWord(i, "AGGREGATE"u8) && TryReadAggregate(context, i + 1))
            {
                i += 2;
            }
            else if ((words & AggregateOptionFlags.WithScores) != 0 && context.IsWord(i, "WITHSCORES"u8))
            {
                WithScores = true;
                i++;
            }
            else if ((words & AggregateOptionFlags.Limit) != 0 && rest >= 1 && context.IsWord(i, "LIMIT"u8))
            {
                if (!DecimalNumber.TryParse(context.Args[i + 1], out long limit) || limit < 0)
                {
                    return context.Refuse("ERR LIMIT can't be negative"u8);
                }

                Limit = limit;
                i += 2;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }

    private bool TryReadWeights(CommandContext context, int first)
    {
        for (int i = 0; i < Sources.Length; i++)
        {
            if (!context.TryParseDouble(first + i, out double weight))
            {
                return context.Refuse("ERR weight value is not a float"u8);
            }

            Sources[i] = Sources[i] with { Weight = weight };
        }

        return true;
    }

    private bool TryReadAggregate(CommandContext context, int index)
    {
        ScoreAggregation? aggregate = context.IsWord(index, "SUM"u8) ? ScoreAggregation.Sum
            : context.IsWord(index, "MIN"u8) ? ScoreAggregation.Min
            : context.IsWord(index, "MAX"u8) ? ScoreAggregation.Max
            : context.IsWord(index, "COUNT"u8) ? ScoreAggregation.Count
            : null;
        Aggregate = aggregate ?? Aggregate;
        HasAggregateCount |= aggregate == ScoreAggregation.Count;
        return aggregate is not null;
    }
}
