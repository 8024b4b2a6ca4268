using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Modules.Sketches;
using AkkaKv.Modules.Suggestions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Search;

/// <summary>FT.SUGADD, FT.SUGGET, FT.SUGDEL and FT.SUGLEN. Suggestions are keys, and have nothing to do with indexes.</summary>
internal static class SuggestionCommands
{
    private const int CountDefault = 5;

    // TRIM ends the list at the first score that is less than this share of the best.
    private const float TrimmedShare = 0.1f;

    /// <summary>FT.SUGADD key text score [INCR] [PAYLOAD payload].</summary>
    public static void Add(CommandContext context)
    {
        RequestArguments args = context.Args;
        bool increments = false;
        ReadOnlySpan<byte> payload = default;
        for (int index = 4; index < args.Count; index++)
        {
            if (context.IsWord(index, "INCR"u8))
            {
                increments = true;
            }
            else if (context.IsWord(index, "PAYLOAD"u8) && index + 1 < args.Count)
            {
                payload = args[++index];
            }
            else
            {
                context.Refuse(context.IsWord(index, "PAYLOAD"u8)
                    ? "Invalid payload: Expected an argument, but none provided"
                    : $"Unknown argument `{CommonErrorReplies.Shown(args[index])}`");
                return;
            }
        }

        if (!context.TryWrite(args[1], ModuleTypes.Suggestions, out KeyValueEntry entry)
            || !context.Require(DoubleReader.TryParse(args[3], out double score), "ERR invalid score"u8))
        {
            return;
        }

        // Redis passes over a text that it cannot hold, and applications that add every product's name rely on getting no error.
        if (!Suggestion.Allows(args[2]))
        {
            context.Reply.Integer(CountOf(entry));
            return;
        }

        var added = Suggestion.Of(args[2], (float)score, payload, stackalloc byte[Suggestion.FoldedLengthMax]);
        if (!entry.Exists)
        {
            SuggestionPages.Create(context.Database, args[1], added);
        }
        else if (!TryChange(context, entry, added, increments))
        {
            return;
        }

        context.SignalModified(args[1]);
        context.Reply.Integer(entry.Exists ? CountOf(entry) : 1);
    }

    /// <summary>FT.SUGDEL key text.</summary>
    public static void Delete(CommandContext context)
    {
        if (!context.TryWrite(context.Args[1], ModuleTypes.Suggestions, out KeyValueEntry entry))
        {
            return;
        }

        Span<byte> folded = stackalloc byte[Suggestion.FoldedLengthMax];
        if (!entry.Exists || !Suggestion.Allows(context.Args[2])
            || !SuggestionPages.Of(entry).TryFind(Suggestion.Of(context.Args[2], 0, default, folded), out SuggestionPosition position))
        {
            context.Reply.Integer(0);
            return;
        }

        SuggestionPages.Remove(context.Database, entry, position);
        bool isEmpty = CountOf(entry) == 0;
        context.SignalModified(context.Args[1]);
        if (isEmpty)
        {
            context.RemoveEmptied(context.Args[1]);
        }

        context.Reply.Integer(1);
    }

    /// <summary>FT.SUGLEN key.</summary>
    public static void Length(CommandContext context)
    {
        if (context.TryRead(context.Args[1], ModuleTypes.Suggestions, out KeyValueEntry entry))
        {
            context.Reply.Integer(CountOf(entry));
        }
    }

    /// <summary>FT.SUGGET key prefix [FUZZY] [MAX count] [TRIM] [WITHSCORES] [WITHPAYLOADS].</summary>
    public static void Get(CommandContext context)
    {
        Span<byte> folded = stackalloc byte[Suggestion.FoldedLengthMax];
        folded = folded[..CaseFolding.ToLower(context.Args[2], folded)];
        if (!context.Require(EditDistanceWalk.CountCharacters(folded) <= EditDistanceWalk.CharactersMax, "Invalid query length"u8)
            || !TryReadOptions(context, out CompletionOptions options)
            || !context.TryRead(context.Args[1], ModuleTypes.Suggestions, out KeyValueEntry entry))
        {
            return;
        }

        SuggestionPages pages = entry.Exists ? SuggestionPages.Of(entry) : default;
        using var room = new PooledBuffer<RankedSuggestion>(2 * (int)Math.Min(Math.Min(options.Count, pages.Count), int.MaxValue / 2));
        Span<RankedSuggestion> best = room.Span[..SuggestionRanking.FindBest(pages, folded, options.IsFuzzy, room.Span)];
        while (options.Trims && best is [{ Score: > 0 and float first }, .., var last] && last.Score < first * TrimmedShare)
        {
            best = best[..^1];
        }

        context.Reply.Array(best.Length * (1L + (options.WithScores ? 1 : 0) + (options.WithPayloads ? 1 : 0)));
        foreach (RankedSuggestion found in best)
        {
            Write(context.Reply, pages.At(found.Position), found.Score, options);
        }
    }

    private static long CountOf(KeyValueEntry entry) => entry.Exists ? SuggestionPages.Of(entry).Count : 0;

    /// <summary>A suggestion keeps its payload unless it is given another.</summary>
    private static bool TryChange(CommandContext context, KeyValueEntry entry, scoped Suggestion added, bool increments)
    {
        SuggestionPages pages = SuggestionPages.Of(entry);
        if (pages.TryFind(added, out SuggestionPosition position))
        {
            Suggestion old = pages.At(position);
            float score = increments ? old.Score + added.Score : added.Score;
            added = new Suggestion(added.Folded, added.Text, score, added.Payload.IsEmpty ? old.Payload : added.Payload);
        }

        if (!context.Require(!float.IsNaN(added.Score), "ERR invalid score"u8))
        {
            return false;
        }

        SuggestionPages.Put(context.Database, entry, added);
        return true;
    }

    private static bool TryReadOptions(CommandContext context, out CompletionOptions options)
    {
        options = new CompletionOptions { Count = CountDefault };
        for (int index = 3; index < context.Args.Count; index++)
        {
            if (context.IsWord(index, "MAX"u8))
            {
                if (++index == context.Args.Count || !DecimalNumber.TryParse(context.Args[index], out long count) || count < 1)
                {
                    return context.Refuse("MAX: Value is outside acceptable bounds"u8);
                }

                options = options with { Count = count };
                continue;
            }

            CompletionOptions? changed = context.IsWord(index, "FUZZY"u8) ? options with { IsFuzzy = true }
                : context.IsWord(index, "TRIM"u8) ? options with { Trims = true }
                : context.IsWord(index, "WITHSCORES"u8) ? options with { WithScores = true }
                : context.IsWord(index, "WITHPAYLOADS"u8) ? options with { WithPayloads = true }
                : context.IsWord(index, "OPTIMIZE"u8) ? options
                : null;
            if (changed is null)
            {
                return context.Refuse($"Unrecognized argument: {CommonErrorReplies.Shown(context.Args[index])}");
            }

            options = changed.Value;
        }

        return true;
    }

    private static void Write(ReplyWriter reply, Suggestion suggestion, float score, CompletionOptions options)
    {
        reply.Bulk(suggestion.Text);
        if (options.WithScores)
        {
            reply.Double(score);
        }

        if (options.WithPayloads && suggestion.Payload.IsEmpty)
        {
            reply.NullBulk();
        }
        else if (options.WithPayloads)
        {
            reply.Bulk(suggestion.Payload);
        }
    }

    private readonly record struct CompletionOptions(long Count, bool IsFuzzy, bool Trims, bool WithScores, bool WithPayloads);
}
