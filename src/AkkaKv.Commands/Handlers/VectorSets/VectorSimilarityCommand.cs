using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Commands.Handlers.VectorSets.Filtering;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets;

/// <summary>VSIM key ELE|FP32|VALUES vector [option …].</summary>
internal static class VectorSimilarityCommand
{
    /// <summary>The default of VSIM's FILTER-EF option is this number times the number of requested results.</summary>
    private const int EffortPerResult = 100;

    // The limits of a short VSIM search, which takes a millisecond or two and allocates nothing.
    private const int ShortSearchSteps = 20;
    private const int ShortReplyMax = 4096;
    private const int ShortFilterSteps = 1 << 18;

    public static void Run(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], ModuleTypes.VectorSet, out KeyValueEntry entry))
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
        if (!TryReadQuery(context, set, ref index, out Span<float> query) || !TryReadOptions(context, index, out VectorSimilarityOptions options))
        {
            return;
        }

        // Cap COUNT and EF at the vector set's size, so that huge values cannot inflate the memory that a search uses.
        int count = (int)Math.Min(options.Count, set.Count);
        var limits = new VectorSearchLimits(
            count, (int)Math.Clamp(options.Ef, count, set.Count),
            !options.HasFilter ? long.MaxValue : options.Effort > 0 ? options.Effort : (long)count * EffortPerResult, options.IsExact);

        // For a client with CLIENT TRACKING, run the whole search without yielding. Otherwise the key could change during the search, and the invalidation
        // would arrive before the reply that it invalidates.
        if (!TryAnswerAtOnce(context, set, query, limits, options, mustBeShort: context.MayWait && context.Session.Tracking is null))
        {
            IncrementalSimilaritySearch.Start(context, set, query, limits, options);
        }
    }

    /// <summary>
    /// Runs VSIM to completion without yielding to other requests. Returns false if <c>mustBeShort</c> is set and the search takes too long, which with a
    /// filter may turn out only while it runs.
    /// </summary>
    private static bool TryAnswerAtOnce(
        CommandContext context, VectorSetView set, ReadOnlySpan<float> query, VectorSearchLimits limits, in VectorSimilarityOptions options, bool mustBeShort)
    {
        long comparisonsMax = mustBeShort ? ShortSearchSteps * set.ComparisonsPerStep : long.MaxValue;
        long visitsMax = set.Count <= comparisonsMax ? long.MaxValue : Math.Max(1, comparisonsMax / set.ComparisonsPerVisit);
        if (mustBeShort && (limits.Count > ShortReplyMax || (limits.IsExact ? set.Count > comparisonsMax : limits.Ef > visitsMax)))
        {
            return false;
        }

        FilterEvaluator? filter = options.HasFilter ? VectorCommandScratchBuffers.ForCurrentThread.Evaluator : null;
        filter?.Begin(set.Count, mustBeShort ? ShortFilterSteps : long.MaxValue);
        VectorMatches matches = limits.IsExact
            ? set.Scan(query, limits.Count, filter)
            : set.Search(query, limits.Ef, filter, Math.Min(limits.Effort, visitsMax));
        filter?.Trim();
        bool isExhausted = filter is { IsExhausted: true };
        if (mustBeShort && (isExhausted || (matches.HasUsedUpEffort && visitsMax < limits.Effort)))
        {
            return false;
        }

        if (isExhausted)
        {
            context.Reply.Error(FilterEvaluator.ExhaustedError);
            return true;
        }

        int count = 0;
        while (count < Math.Min(matches.Count, limits.Count) && options.IsNearEnough(matches.DistanceAt(count)))
        {
            count++;
        }

        options.ReplyHead(context.Reply, count);
        for (int index = 0; index < count; index++)
        {
            options.ReplyMatch(context.Reply, matches[index].Name, matches.DistanceAt(index), matches[index].Attributes);
        }

        return true;
    }

    private static bool TryReadQuery(CommandContext context, scoped VectorSetView set, scoped ref int index, out Span<float> query)
    {
        VectorSetParameters shape = set.Shape;
        if (context.IsWord(index, "ELE"u8))
        {
            index += 2;
            query = VectorCommandScratchBuffers.ForCurrentThread.Vector(shape.Dimensions);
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

        // As in Redis, the vector set's dimension reduction (REDUCE) is not applied to a query vector that already has the reduced number of dimensions.
        if (query.Length != shape.Dimensions)
        {
            if (!(shape.ProjectedFrom == 0 ? context.RefuseDimensions(query.Length, shape) : context.RequireProjectable(query.Length, shape)))
            {
                return false;
            }

            query = VectorCommandScratchBuffers.ForCurrentThread.Project(query, shape.Dimensions);
        }

        return context.Require(VectorArguments.HasFiniteNorm(query), VectorArguments.InvalidVector);
    }

    private static bool TryReadOptions(CommandContext context, int first, out VectorSimilarityOptions options)
    {
        options = new VectorSimilarityOptions();
        for (int index = first; index < context.Args.Count; index++)
        {
            if (!TryReadFlag(context, index, ref options) && !TryReadValue(context, index++, ref options))
            {
                return false;
            }
        }

        return true;
    }

    private static bool TryReadFlag(CommandContext context, int index, ref VectorSimilarityOptions options)
    {
        (bool isScores, bool isAttributes, bool isTruth) = (context.IsWord(index, "WITHSCORES"u8), context.IsWord(index, "WITHATTRIBS"u8),
            context.IsWord(index, "TRUTH"u8));
        options.WithScores |= isScores;
        options.WithAttributes |= isAttributes;
        options.IsExact |= isTruth;
        return isScores || isAttributes || isTruth || context.IsWord(index, "NOTHREAD"u8);
    }

    /// <summary>Parses a VSIM option that takes a value. On failure, writes the error reply and returns false.</summary>
    private static bool TryReadValue(CommandContext context, int index, ref VectorSimilarityOptions options)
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
        FilterCompileError problem = VectorCommandScratchBuffers.ForCurrentThread.Filter.Compile(filter, out int errorAt);
        if (problem == FilterCompileError.None)
        {
            return true;
        }

        return context.Refuse(problem switch
        {
            FilterCompileError.TooLong => $"ERR FILTER expression is longer than {CompiledFilterExpression.LengthMax} bytes",
            FilterCompileError.TooManyTokens => $"ERR FILTER expression has more than {CompiledFilterExpression.TokensMax} operands, operators and parentheses",
            FilterCompileError.TooDeep => $"ERR FILTER expression is nested more than {CompiledFilterExpression.DepthMax} levels deep",
            _ => $"ERR syntax error in FILTER expression near: {Encoding.Latin1.GetString(filter[errorAt..])}",
        });
    }
}
