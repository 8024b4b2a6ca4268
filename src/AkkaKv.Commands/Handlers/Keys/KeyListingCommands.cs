using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>KEYS, SCAN and RANDOMKEY.</summary>
internal sealed class KeyListingCommands(ForeignSlotKeys foreignKeys)
{
    private const long DefaultCount = 10;

    // Limits the buckets that one SCAN visits in a sparse table.
    private const long StepsPerKeyWanted = 10;

    // The maximum number of random keys that RANDOMKEY tries. Without a limit it would loop forever if all keys have expired but are not deleted.
    private const int RandomTriesMax = 100;

    /// <summary>KEYS pattern.</summary>
    public void Keys(CommandContext context)
    {
        DeferredLengthReply array = context.Reply.BeginArray();
        KeyCollector collector = new()
        {
            Reply = context.Reply,
            Pattern = context.Args[1],
            NowMs = ExpiryClockMs(context),
            Foreign = foreignKeys,
        };
        ulong cursor = 0;
        do
        {
            cursor = context.Database.Scan(cursor, ref collector, KeyCollector.Visit);
        }
        while (cursor != 0);
        context.Reply.EndArray(array, collector.Count);
    }

    /// <summary>SCAN cursor [MATCH pattern] [COUNT n] [TYPE name].</summary>
    public void Scan(CommandContext context)
    {
        context.Effects.PropagateSeparately();
        if (!ScanCursor.TryParse(context.Args[1], context.Settings.RepliesAsRedis8, out ulong cursor))
        {
            context.Reply.Error("ERR invalid cursor"u8);
            return;
        }

        KeyCollector collector = new() { Reply = context.Reply, Pattern = "*"u8, NowMs = ExpiryClockMs(context), Foreign = foreignKeys };
        if (!TryParseScanOptions(context, ref collector, out long count))
        {
            return;
        }

        // Buffer the keys, because the SCAN reply starts with the next cursor, which is known only after the scan.
        OutputBuffer gathered = new();
        List<byte[]> expired = [];
        collector.Reply = new ReplyWriter(gathered);
        collector.Expired = expired;
        long stepsLeft = count > long.MaxValue / StepsPerKeyWanted ? long.MaxValue : count * StepsPerKeyWanted;
        do
        {
            cursor = context.Database.Scan(cursor, ref collector, KeyCollector.Visit);
        }
        while (cursor != 0 && stepsLeft-- > 0 && collector.Seen < count);
        context.Reply.Array(2);
        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        System.Buffers.Text.Utf8Formatter.TryFormat(cursor, digits, out int length);
        context.Reply.Bulk(digits[..length]);
        context.Reply.Array(collector.Count);
        if (!context.Reply.Muted)
        {
            gathered.MoveTo(context.Reply.Output);
        }

        gathered.Clear();
        foreach (byte[] key in expired)
        {
            context.LookupQuiet(key);
        }
    }

    /// <summary>RANDOMKEY: null when there is none.</summary>
    public void RandomKey(CommandContext context)
    {
        context.Effects.PropagateSeparately();
        Database database = context.Database;
        long hidden = foreignKeys.CountIn(database);

        // A replica keeps an expired key until its master removes it, so every key in the database may be expired.
        bool mayFindNone = database.ExpiringCount + hidden >= database.Count;
        for (int tries = 0; database.Count > hidden;)
        {
            KeyValueEntry entry = database.RandomEntry(context.NextRandom());
            if (foreignKeys.Hides(entry.Key))
            {
                continue;
            }

            if (!entry.IsExpired(context.NowMs) || (mayFindNone && !context.MayExpire(entry.Key) && tries++ == RandomTriesMax))
            {
                context.Reply.Bulk(entry.Key);
                return;
            }

            context.LookupQuiet(entry.Key);
        }

        context.Reply.NullBulk();
    }

    /// <summary>
    /// The time against which key expiry is checked. For the client that imports data in <c>import-mode</c>, no key counts as expired, because only that client
    /// can remove such keys and so must see them.
    /// </summary>
    private static long ExpiryClockMs(CommandContext context) =>
        context.Session.IsImportSource && context.Settings.FollowsSource ? long.MinValue : context.NowMs;

    private static bool TryParseScanOptions(CommandContext context, ref KeyCollector collector, out long count)
    {
        count = DefaultCount;
        for (int i = 2; i < context.Args.Count; i += 2)
        {
            ReadOnlySpan<byte> word = context.Args[i];
            bool hasValue = i + 1 < context.Args.Count;
            if (Ascii.EqualsIgnoreCase(word, "COUNT"u8) && hasValue)
            {
                if (!context.TryReadInteger(i + 1, out count))
                {
                    return false;
                }

                if (count < 1)
                {
                    return context.Refuse(CommonErrorReplies.Syntax);
                }
            }
            else if (Ascii.EqualsIgnoreCase(word, "MATCH"u8) && hasValue)
            {
                collector.Pattern = context.Args[i + 1];
            }
            else if (Ascii.EqualsIgnoreCase(word, "TYPE"u8) && hasValue)
            {
                collector.TypeName = context.Args[i + 1];
                collector.HasTypeName = true;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }

    /// <summary>Writes the matching keys while the hash table is scanned. The table must not change during the scan.</summary>
    private ref struct KeyCollector
    {
        public ReplyWriter Reply;
        public ReadOnlySpan<byte> Pattern;
        public ReadOnlySpan<byte> TypeName;
        public bool HasTypeName;
        public long NowMs;

        /// <summary>The keys of other shards' slots, which are hidden from clients.</summary>
        public ForeignSlotKeys Foreign;

        /// <summary>
        /// Collects the keys that match the pattern but have expired, so that they can be deleted after the scan. If null, such keys are only skipped.
        /// </summary>
        public List<byte[]>? Expired;

        /// <summary>How many keys were visited.</summary>
        public long Seen;

        /// <summary>The number of keys written to the reply.</summary>
        public long Count;

        public static void Visit(ref KeyCollector collector, KeyValueEntry entry)
        {
            collector.Seen++;
            ReadOnlySpan<byte> key = entry.Key;
            if ((!GlobPattern.IsMatchAll(collector.Pattern) && !GlobPattern.IsMatch(collector.Pattern, key)) || collector.Foreign.Hides(key))
            {
                return;
            }

            if (entry.IsExpired(collector.NowMs))
            {
                collector.Expired?.Add(key.ToArray());
                return;
            }

            if (!collector.HasTypeName || Ascii.EqualsIgnoreCase(ValueTypeRegistry.Of(entry.Type).Name, collector.TypeName))
            {
                collector.Reply.Bulk(key);
                collector.Count++;
            }
        }
    }
}
