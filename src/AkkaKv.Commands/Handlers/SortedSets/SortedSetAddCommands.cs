using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Platform;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>ZADD and ZINCRBY.</summary>
internal static class SortedSetAddCommands
{
    private const int StackElementsMax = 16;

    /// <summary>ZADD key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...].</summary>
    public static void Add(CommandContext context) => Add(context, ZAddFlags.None);

    /// <summary>ZINCRBY key increment member: the new score.</summary>
    public static void IncrementBy(CommandContext context) => Add(context, ZAddFlags.Increment);

    /// <summary>
    /// Adds already parsed members and scores to a sorted set and replies as ZADD does; other commands use it too. Returns whether anything changed.
    /// </summary>
    public static bool Add(CommandContext context, ZAddFlags flags, ReadOnlySpan<ZAddElement> elements)
    {
        if (!context.TryWrite(context.Args[1], DataType.ZSet, out KeyValueEntry entry))
        {
            return false;
        }

        ZAddResult result = default;
        if (entry.Exists || (flags & ZAddFlags.OnlyPresent) == 0)
        {
            ReadOnlySpan<byte> key = context.Args[1];
            SortedSetEditor editor = entry.Exists ? context.Database.EditSortedSet(entry) : context.Database.CreateSortedSet(key);
            if (!entry.Exists)
            {
                context.Touch(context.Database.Find(key));
            }

            // Like Redis 8, convert the sorted set from listpack to the large encoding if ZADD names more members than a listpack may hold, even if few of them
            // are new.
            if (elements.Length > context.Store.Limits.ZsetMaxListpackEntries && context.Settings.RepliesAsRedis8 && context.Database.Find(key).IsCompact)
            {
                editor.Expand();
            }

            foreach (ZAddElement element in elements)
            {
                AddOne(editor, context.Args[element.MemberIndex], element.Score, flags, ref result);
            }

            Complete(context, key, flags, result);
        }

        Answer(context, flags, result);
        return result.Added + result.Changed > 0;
    }

    /// <summary>Executes ZADD or ZINCRBY. All scores are parsed first, so an invalid score leaves the sorted set unchanged.</summary>
    private static void Add(CommandContext context, ZAddFlags flags)
    {
        if (!ZAddOptionParser.TryRead(context, ref flags, out int first))
        {
            return;
        }

        int count = (context.Args.Count - first) / 2;
        ZAddElement[]? rented = count > StackElementsMax ? ArrayPool<ZAddElement>.Shared.Rent(count) : null;
        Span<ZAddElement> elements = (rented ?? stackalloc ZAddElement[StackElementsMax])[..count];
        if (TryReadElements(context, first, elements))
        {
            Add(context, flags, elements);
        }

        if (rented is not null)
        {
            ScratchArrays.Return(rented);
        }
    }

    private static bool TryReadElements(CommandContext context, int first, Span<ZAddElement> elements)
    {
        for (int i = 0; i < elements.Length; i++)
        {
            int at = first + (i * 2);
            if (!context.TryReadDouble(at, out double score))
            {
                return false;
            }

            elements[i] = new ZAddElement(score, at + 1);
        }

        return true;
    }

    private static void AddOne(SortedSetEditor editor, ReadOnlySpan<byte> member, double score, ZAddFlags flags, ref ZAddResult result)
    {
        SortedSetElement element = editor.Find(member);
        if (!element.Exists)
        {
            if ((flags & ZAddFlags.OnlyPresent) == 0)
            {
                editor.Add(member, score);
                result.Added++;
                result.Processed(score);
            }

            return;
        }

        if ((flags & ZAddFlags.OnlyNew) != 0)
        {
            return;
        }

        score = (flags & ZAddFlags.Increment) != 0 ? score + element.Score : score;
        if (double.IsNaN(score))
        {
            result.IsNotANumber = true;
            return;
        }

        if (((flags & ZAddFlags.OnlyLess) != 0 && score >= element.Score) || ((flags & ZAddFlags.OnlyGreater) != 0 && score <= element.Score))
        {
            return;
        }

        result.Processed(score);
        if (score != element.Score)
        {
            editor.ChangeScore(element, member, score);
            result.Changed++;
        }
    }

    private static void Complete(CommandContext context, ReadOnlySpan<byte> key, ZAddFlags flags, ZAddResult result)
    {
        int changes = result.Added + result.Changed;
        if (changes > 0)
        {
            context.SignalModified(key);
            context.SignalChanged(changes - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.SortedSet, (flags & ZAddFlags.Increment) != 0 ? "zincr"u8 : "zadd"u8, key);
        }
    }

    private static void Answer(CommandContext context, ZAddFlags flags, ZAddResult result)
    {
        if (result.IsNotANumber)
        {
            context.Reply.Error("ERR resulting score is not a number (NaN)"u8);
        }
        else if ((flags & ZAddFlags.Increment) == 0)
        {
            context.Reply.Integer((flags & ZAddFlags.CountChanged) != 0 ? result.Added + result.Changed : result.Added);
        }
        else if (result.IsProcessed)
        {
            context.Reply.Double(result.Score);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    private struct ZAddResult
    {
        public int Added;
        public int Changed;
        public bool IsProcessed;
        public bool IsNotANumber;
        public double Score;

        public void Processed(double score)
        {
            IsProcessed = true;
            Score = score;
        }
    }
}

/// <summary>A score and the argument index of its member.</summary>
internal readonly record struct ZAddElement(double Score, int MemberIndex);
