using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Commands.Handlers.VectorSets.Filtering;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>VSIM key ELE|FP32|VALUES vector [option …].</summary>
internal static class SimilarityCommand
{
    private const int CountDefault = 10;
    private const int EfDefault = 100;

    /// <summary>The default of FILTER-EF, for each result that is asked for.</summary>
    private const int EffortPerResult = 100;

    public static void Run(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.VectorSet, out Entry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.Array(0);
            return;
        }

        VectorSetView set = entry.ReadVectorSet();
        int index = 2;
        if (!TryReadQuery(context, set, ref index, out Span<float> query) || !TryReadOptions(context, index, out Options options))
        {
            return;
        }

        // The set's size bounds the memory of a search, whatever COUNT and EF say.
        int count = (int)Math.Min(options.Count, set.Count);
        int ef = (int)Math.Clamp(options.Ef, count, set.Count);
        long effort = options.Effort > 0 ? options.Effort : (long)count * EffortPerResult;
        FilterEvaluator? filter = options.HasFilter ? VectorWorkspace.OfThread.Evaluator : null;
        filter?.Begin(set.Count);
        VectorMatches matches = options.IsExact ? set.Scan(query, count, filter) : set.Search(query, ef, filter, effort);
        filter?.Trim();
        if (context.Require(filter is not { IsExhausted: true }, "ERR FILTER expression takes too many steps"u8))
        {
            Reply(context.Reply, matches, options);
        }
    }

    private static bool TryReadQuery(CommandContext context, scoped VectorSetView set, scoped ref int index, out Span<float> query)
    {
        VectorSetShape shape = set.Shape;
        if (context.IsWord(index, "ELE"u8))
        {
            index += 2;
            query = VectorWorkspace.OfThread.Vector(shape.Dimensions);
            if (!context.Require(set.TryFind(context.Args[index - 1], out VectorElement element), "ERR element not found in set"u8))
            {
                return false;
            }

            element.CopyVectorTo(query);
            return true;
        }

        if (!context.TryReadVector(ref index, out query))
        {
            return false;
        }

        // As in Redis, a vector of the stored size counts as projected already.
        if (query.Length != shape.Dimensions)
        {
            if (!(shape.ProjectedFrom == 0 ? context.RefuseDimensions(query.Length, shape) : context.RequireProjectable(query.Length, shape)))
            {
                return false;
            }

            query = VectorWorkspace.OfThread.Project(query, shape.Dimensions);
        }

        return context.Require(VectorArguments.IsMeasurable(query), VectorArguments.InvalidVector);
    }

    private static bool TryReadOptions(CommandContext context, int first, out Options options)
    {
        options = new Options();
        for (int index = first; index < context.Args.Count; index++)
        {
            if (!TryReadFlag(context, index, ref options) && !TryReadValue(context, index++, ref options))
            {
                return false;
            }
        }

        return true;
    }

    private static bool TryReadFlag(CommandContext context, int index, ref Options options)
    {
        (bool isScores, bool isAttributes, bool isTruth) = (context.IsWord(index, "WITHSCORES"u8), context.IsWord(index, "WITHATTRIBS"u8), context.IsWord(index, "TRUTH"u8));
        options.WithScores |= isScores;
        options.WithAttributes |= isAttributes;
        options.IsExact |= isTruth;
        return isScores || isAttributes || isTruth || context.IsWord(index, "NOTHREAD"u8);
    }

    /// <summary>Reads an option with the value behind it. False: the error is written.</summary>
    private static bool TryReadValue(CommandContext context, int index, ref Options options)
    {
        if (context.IsOption(index, "COUNT"u8))
        {
            return context.TryReadBetween(index + 1, 1, long.MaxValue, "ERR invalid COUNT"u8, out options.Count);
        }

        if (context.IsOption(index, "EF"u8))
        {
            return context.TryReadEf(index + 1, out options.Ef);
        }

        if (context.IsOption(index, "FILTER-EF"u8))
        {
            return context.TryReadBetween(index + 1, 1, long.MaxValue, "ERR invalid FILTER-EF"u8, out options.Effort);
        }

        if (context.IsOption(index, "EPSILON"u8))
        {
            return context.Require(DoubleReader.TryParse(context.Args[index + 1], out options.Epsilon) && options.Epsilon > 0, "ERR invalid EPSILON"u8);
        }

        options.HasFilter = true;
        return context.Require(context.IsOption(index, "FILTER"u8), "ERR syntax error in VSIM command"u8) && TryCompile(context, context.Args[index + 1]);
    }

    private static bool TryCompile(CommandContext context, ReadOnlySpan<byte> filter)
    {
        FilterProblem problem = VectorWorkspace.OfThread.Filter.Compile(filter, out int errorAt);
        if (problem == FilterProblem.None)
        {
            return true;
        }

        context.Reply.Error(problem switch
        {
            FilterProblem.TooLong => $"ERR FILTER expression is longer than {FilterProgram.LengthMax} bytes",
            FilterProblem.TooManyTokens => $"ERR FILTER expression has more than {FilterProgram.TokensMax} operands, operators and parentheses",
            FilterProblem.TooDeep => $"ERR FILTER expression is nested more than {FilterProgram.DepthMax} levels deep",
            _ => $"ERR syntax error in FILTER expression near: {Encoding.Latin1.GetString(filter[errorAt..])}",
        });
        return false;
    }

    private static void Reply(ReplyWriter reply, VectorMatches matches, in Options options)
    {
        int count = 0;
        while (count < Math.Min(matches.Count, options.Count) && matches.DistanceAt(count) / 2 <= (float)options.Epsilon)
        {
            count++;
        }

        int details = (options.WithScores ? 1 : 0) + (options.WithAttributes ? 1 : 0);
        bool isMap = details > 0 && reply.RespVersion == 3;
        if (isMap)
        {
            reply.Map(count);
        }
        else
        {
            reply.Array((long)count * (1 + details));
        }

        for (int index = 0; index < count; index++)
        {
            VectorElement element = matches[index];
            reply.Bulk(element.Name);
            if (isMap && details > 1)
            {
                reply.Array(details);
            }

            if (options.WithScores)
            {
                reply.Double(1.0 - (matches.DistanceAt(index) / 2.0));
            }

            if (options.WithAttributes)
            {
                ElementCommands.ReplyAttributes(reply, element.Attributes);
            }
        }
    }

    private struct Options()
    {
        public long Count = CountDefault;
        public long Ef = EfDefault;

        /// <summary>FILTER-EF; 0 if it is not given.</summary>
        public long Effort;
        public double Epsilon = double.PositiveInfinity;
        public bool WithScores;
        public bool WithAttributes;
        public bool IsExact;
        public bool HasFilter;
    }
}
