using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>ZUNION, ZINTER, ZDIFF, ZUNIONSTORE, ZINTERSTORE, ZDIFFSTORE and ZINTERCARD, which combine sorted sets and sets.</summary>
internal static class SortedSetCombineCommands
{
    private delegate void SortedSetAlgebraOperation(Database database, SortedSetCombineArguments request, SortedSetBuilder result);

    /// <summary>ZUNION numkeys key [key ...] [WEIGHTS weight ...] [AGGREGATE SUM|MIN|MAX|COUNT] [WITHSCORES].</summary>
    public static void Union(CommandContext context) => Answer(context, AggregateOptionFlags.Scores | AggregateOptionFlags.WithScores, Union);

    /// <summary>ZINTER, with the arguments of ZUNION.</summary>
    public static void Intersect(CommandContext context) => Answer(context, AggregateOptionFlags.Scores | AggregateOptionFlags.WithScores, Intersect);

    /// <summary>ZDIFF numkeys key [key ...] [WITHSCORES].</summary>
    public static void Subtract(CommandContext context) => Answer(context, AggregateOptionFlags.WithScores, Subtract);

    /// <summary>ZUNIONSTORE destination numkeys key [key ...] [WEIGHTS weight ...] [AGGREGATE SUM|MIN|MAX|COUNT].</summary>
    public static void UnionStore(CommandContext context) => Store(context, AggregateOptionFlags.Scores, Union, "zunionstore"u8);

    /// <summary>ZINTERSTORE, with the arguments of ZUNIONSTORE.</summary>
    public static void IntersectStore(CommandContext context) => Store(context, AggregateOptionFlags.Scores, Intersect, "zinterstore"u8);

    /// <summary>ZDIFFSTORE destination numkeys key [key ...].</summary>
    public static void SubtractStore(CommandContext context) => Store(context, AggregateOptionFlags.None, Subtract, "zdiffstore"u8);

    /// <summary>ZINTERCARD numkeys key [key ...] [LIMIT limit].</summary>
    public static void IntersectionCount(CommandContext context)
    {
        if (SortedSetCombineArguments.TryRead(context, 1, AggregateOptionFlags.Limit) is not { } request)
        {
            return;
        }

        request.SortByCount(context.Database);
        long count = 0;
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        SetOperationInputEnumerator walk = request.Sources[0].GetMembers(context.Database);
        while ((request.Limit == 0 || count < request.Limit) && walk.MoveNext())
        {
            if (TryIntersect(context.Database, request, walk.Member.AsBytes(scratch), walk.Score, out _))
            {
                count++;
            }
        }

        context.Reply.Integer(count);
    }

    private static void Answer(CommandContext context, AggregateOptionFlags words, SortedSetAlgebraOperation operation)
    {
        if (SortedSetCombineArguments.TryRead(context, 1, words) is not { } request)
        {
            return;
        }

        using SortedSetBuilder result = context.Database.BuildSortedSet();
        operation(context.Database, request, result);
        context.WriteMembers(result.View, new RankRange(0, result.View.Count), downwards: false, request.WithScores);
    }

    private static void Store(CommandContext context, AggregateOptionFlags words, SortedSetAlgebraOperation operation, ReadOnlySpan<byte> name)
    {
        if (SortedSetCombineArguments.TryRead(context, 2, words) is not { } request)
        {
            return;
        }

        using SortedSetBuilder result = context.Database.BuildSortedSet();
        operation(context.Database, request, result);
        context.StoreSortedSet(context.Args[1], result, name);
        if (request.HasAggregateCount)
        {
            context.PropagateStored(context.Args[1]);
        }
    }

    private static void Union(Database database, SortedSetCombineArguments request, SortedSetBuilder result)
    {
        request.SortByCount(database);
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        using UnorderedSortedSet union = result.BeginUnordered(request.Sources[^1].Count(database));
        foreach (SortedSetOperationInput source in request.Sources)
        {
            SetOperationInputEnumerator walk = source.GetMembers(database);
            while (walk.MoveNext())
            {
                ReadOnlySpan<byte> member = walk.Member.AsBytes(scratch);
                double score = ZeroIfNaN(request.Weigh(source.Weight, walk.Score));
                if (union.AddOrFind(member, score) is { Exists: true } present)
                {
                    UnorderedSortedSet.ChangeScore(present, request.Combine(present.Score, score));
                }
            }
        }

        union.Order();
    }

    private static void Intersect(Database database, SortedSetCombineArguments request, SortedSetBuilder result)
    {
        request.SortByCount(database);
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        SetOperationInputEnumerator walk = request.Sources[0].GetMembers(database);
        while (walk.MoveNext())
        {
            ReadOnlySpan<byte> member = walk.Member.AsBytes(scratch);
            if (TryIntersect(database, request, member, walk.Score, out double score))
            {
                result.Editor.Add(member, score);
            }
        }
    }

    private static void Subtract(Database database, SortedSetCombineArguments request, SortedSetBuilder result)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        SetOperationInputEnumerator walk = request.Sources[0].GetMembers(database);
        while (walk.MoveNext())
        {
            ReadOnlySpan<byte> member = walk.Member.AsBytes(scratch);
            bool isElsewhere = false;
            for (int i = 1; i < request.Sources.Length && !isElsewhere; i++)
            {
                isElsewhere = request.Sources[i].TryGetScore(database, member, out _);
            }

            if (!isElsewhere)
            {
                result.Editor.Add(member, walk.Score);
            }
        }
    }

    /// <summary>Computes the combined score of a member of the first input set, if all other input sets contain that member too.</summary>
    private static bool TryIntersect(Database database, SortedSetCombineArguments request, ReadOnlySpan<byte> member, double firstScore, out double score)
    {
        score = ZeroIfNaN(request.Weigh(request.Sources[0].Weight, firstScore));
        for (int i = 1; i < request.Sources.Length; i++)
        {
            if (!request.Sources[i].TryGetScore(database, member, out double other))
            {
                return false;
            }

            score = request.Combine(score, request.Weigh(request.Sources[i].Weight, other));
        }

        return true;
    }

    /// <summary>Treats an infinite score multiplied by a weight of 0 as 0 instead of NaN.</summary>
    private static double ZeroIfNaN(double weighted) => double.IsNaN(weighted) ? 0 : weighted;
}
