using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.Server.Debugging;

/// <summary>The subcommands of DEBUG that show hash tables and memory.</summary>
internal static class DebugHashTableCommands
{
    /// <summary>DEBUG HTSTATS database: describes the keys' hash table. Unlike in Redis, expiries have no hash table.</summary>
    public static void DescribeDatabase(CommandContext context)
    {
        if (!context.TryReadInteger(2, out long index))
        {
            return;
        }

        if (index < 0 || index >= context.Store.DatabaseCount)
        {
            context.Reply.Error("ERR Out of range database"u8);
            return;
        }

        Database database = context.Store[(int)index];
        var shape = new BucketSizeHistogram();
        ulong cursor = 0;
        do
        {
            int found = 0;
            cursor = database.Scan(cursor, ref found, static (ref int count, KeyValueEntry _) => count++);
            shape.Add(found);
        }
        while (cursor != 0);

        Write(context, $"[Dictionary HT]\n{shape}[Expires HT]\nA heap of {database.ExpiringCount} keys, the next one to expire first\n");
    }

    /// <summary>DEBUG HTSTATS-KEY key: describes a value's hash table.</summary>
    public static void DescribeValue(CommandContext context)
    {
        KeyValueEntry entry = context.Database.Find(context.Args[2]);
        if (!entry.Exists)
        {
            context.Reply.Error(CommonErrorReplies.NoSuchKey);
            return;
        }

        ReadOnlySpan<byte> encoding = Keys.ObjectCommands.EncodingOf(entry);
        if (!encoding.SequenceEqual("hashtable"u8) && !encoding.SequenceEqual("skiplist"u8))
        {
            context.Reply.Error("ERR The value stored at the specified key is not represented using an hash table"u8);
            return;
        }

        var shape = new BucketSizeHistogram();
        ulong cursor = 0;
        do
        {
            int found = 0;
            cursor = entry.Type switch
            {
                DataType.Hash => context.Database.ReadHash(entry).Scan(cursor, ref found, static (ref int count, HashField _) => count++),
                DataType.Set => context.Database.ReadSet(entry).Scan(cursor, ref found, static (ref int count, Keyspace.Values.CollectionElement _) => count++),
                _ => context.Database.ReadSortedSet(entry)
                    .Scan(cursor, ref found, static (ref int count, Keyspace.Values.CollectionElement _, double _) => count++),
            };
            shape.Add(found);
        }
        while (cursor != 0);

        Write(context, shape.ToString());
    }

    /// <summary>DEBUG JMAP: reports the memory usage of the store, and the keys of each database.</summary>
    public static void DescribeHeaps(CommandContext context)
    {
        KeyValueStore store = context.Store;
        context.Reply.Array(store.DatabaseCount + 1);
        context.Reply.SimpleString(Encoding.ASCII.GetBytes($"used:{store.UsedMemory} reserved:{store.ReservedMemory}"));
        for (int i = 0; i < store.DatabaseCount; i++)
        {
            Database database = store[i];
            context.Reply.SimpleString(
                Encoding.ASCII.GetBytes($"db{i}: keys:{database.Count} expires:{database.ExpiringCount} resizing:{database.IsResizing}"));
        }
    }

    private static void Write(CommandContext context, string text) => context.Reply.Verbatim(Encoding.ASCII.GetBytes(text), "txt"u8);
}
