using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HRANDFIELD key [count [WITHVALUES]]: with a negative count the same field may come more than once.</summary>
internal static class RandomFieldCommand
{
    // If HRANDFIELD asks for more than the hash's size divided by this number, one pass over the hash is cheaper than picking random fields until enough
    // distinct ones are found.
    private const int FullScanDivisor = 3;

    public static void Execute(CommandContext context)
    {
        if (context.Args.Count == 2)
        {
            ReplyOne(context);
            return;
        }

        if (!RandomCountArgument.TryRead(context, "WITHVALUES"u8, out long count, out bool withValues)
            || !context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists || count == 0)
        {
            context.Reply.Array(0);
            return;
        }

        if (RandomCountArgument.RefuseRepetitions(context, count))
        {
            return;
        }

        HashView hash = context.ReadHash(entry);
        if (hash.Count == 0)
        {
            // A hash can be empty on a replica, when all its fields have expired and the master has not removed them yet.
            context.Reply.Array(0);
        }
        else if (count < 0)
        {
            Begin(context, -count, withValues);
            for (; count < 0; count++)
            {
                Write(context, hash.Random(context.NextRandom()), withValues);
            }
        }
        else
        {
            count = Math.Min(count, hash.Count);
            Begin(context, count, withValues);
            if (count > hash.Count / FullScanDivisor)
            {
                WriteByWalk(context, hash, count, withValues);
            }
            else
            {
                WriteByRandomPicks(context, hash, count, withValues);
            }
        }
    }

    private static void ReplyOne(CommandContext context)
    {
        if (!context.TryRead(context.Args[1], DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        if (entry.Exists && context.ReadHash(entry).Count > 0)
        {
            context.Reply.Bulk(context.ReadHash(entry).Random(context.NextRandom()).Name);
        }
        else
        {
            context.Reply.NullBulk();
        }
    }

    /// <summary>
    /// Picks random hash fields in one pass by selection sampling: each field is chosen with probability (fields still wanted) / (fields not yet visited).
    /// </summary>
    private static void WriteByWalk(CommandContext context, HashView hash, long wanted, bool withValues)
    {
        long left = hash.Count;
        foreach (HashField field in hash)
        {
            if (wanted == left || (long)Math.BigMul(context.NextRandom(), (ulong)left, out _) < wanted)
            {
                Write(context, field, withValues);
                if (--wanted == 0)
                {
                    return;
                }
            }

            left--;
        }
    }

    private static void WriteByRandomPicks(CommandContext context, HashView hash, long wanted, bool withValues)
    {
        HashSet<byte[]> drawn = new(ByteKeyComparer.Instance);
        HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> names = drawn.GetAlternateLookup<ReadOnlySpan<byte>>();
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        while (drawn.Count < wanted)
        {
            HashField field = hash.Random(context.NextRandom());
            if (names.Add(field.Name.AsBytes(scratch)))
            {
                Write(context, field, withValues);
            }
        }
    }

    private static void Begin(CommandContext context, long count, bool withValues) =>
        context.Reply.Array(withValues && context.Reply.RespVersion == 2 ? count * 2 : count);

    private static void Write(CommandContext context, HashField field, bool withValues)
    {
        if (withValues && context.Reply.RespVersion > 2)
        {
            context.Reply.Array(2);
        }

        context.Reply.Bulk(field.Name);
        if (withValues)
        {
            context.Reply.Bulk(field.Value);
        }
    }
}
