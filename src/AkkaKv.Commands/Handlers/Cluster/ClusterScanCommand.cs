using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Cluster;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Slots;

namespace AkkaKv.Commands.Handlers.Cluster;

/// <summary>
/// Implements CLUSTERSCAN. A request is routed by its cursor as if the cursor were a key, so this node serves the hash slot that the cursor names.
/// <see cref="ClusterScanCursor"/> explains why no key is missed.
/// </summary>
internal static class ClusterScanCommand
{
    private const long DefaultCount = 10;

    // How many hash table buckets one CLUSTERSCAN call may visit for each key requested by COUNT. This bounds the work in a sparse table.
    private const long StepsPerKeyWanted = 10;

    /// <summary>
    /// CLUSTERSCAN cursor [MATCH pattern] [COUNT n] [TYPE name] [SLOT slot]. A router's client may use it too, because the command requires no knowledge of
    /// slots.
    /// </summary>
    public static void Run(CommandContext context)
    {
        if (context.Cluster is not { View.Map: { } map } cluster)
        {
            context.Reply.Error("ERR This instance has cluster support disabled"u8);
            return;
        }

        var search = new ClusterScanState { Cluster = cluster, Pattern = "*"u8, Count = DefaultCount, NowMs = context.NowMs, Found = [] };
        if (!TryReadOptions(context, ref search))
        {
            return;
        }

        ClusterScanCursor? next;
        if (context.Args[1].SequenceEqual("0"u8))
        {
            next = new ClusterScanCursor(search.OnlySlot ?? 0);
        }
        else if (!ClusterScanCursor.TryParse(context.Args[1], out ClusterScanCursor cursor))
        {
            context.Reply.Error("ERR Invalid cursor"u8);
            return;
        }
        else if (search.OnlySlot is { } only && only != cursor.Slot)
        {
            context.Reply.Error("ERR Cursor slot mismatch with SLOT argument"u8);
            return;
        }
        else
        {
            cursor = cursor.Resume(map, ClusterScanCursor.TableOf(cluster.ShardName, context.Store.HashSeed));
            ulong position = search.Continue(context.Database, cursor);
            next = position != 0 ? cursor with { Position = position } : search.OnlySlot is null ? cursor.AfterPass(map) : null;
        }

        context.Reply.Array(2);
        context.Reply.Bulk(next?.ToString() ?? "0");
        context.Reply.Array(search.Found.Count);
        foreach (byte[] key in search.Found)
        {
            context.Reply.Bulk(key);
        }
    }

    private static bool TryReadOptions(CommandContext context, ref ClusterScanState search)
    {
        for (int i = 2; i < context.Args.Count; i += 2)
        {
            bool hasValue = i + 1 < context.Args.Count;
            if (hasValue && context.IsWord(i, "MATCH"u8))
            {
                search.Pattern = context.Args[i + 1];
            }
            else if (hasValue && context.IsWord(i, "COUNT"u8))
            {
                if (!context.TryReadInteger(i + 1, out search.Count))
                {
                    return false;
                }

                if (search.Count < 1)
                {
                    return context.Refuse(CommonErrorReplies.Syntax);
                }
            }
            else if (hasValue && context.IsWord(i, "TYPE"u8))
            {
                search.Type = FindType(context.Args[i + 1]);
                if (search.Type is null)
                {
                    return context.Refuse($"ERR unknown type name '{CommonErrorReplies.Shown(context.Args[i + 1])}'");
                }
            }
            else if (hasValue && context.IsWord(i, "SLOT"u8))
            {
                if (search.OnlySlot is not null)
                {
                    return context.Refuse("ERR SLOT option can only be specified once"u8);
                }

                if (!SlotArguments.TryRead(context, i + 1, out int slot))
                {
                    return false;
                }

                search.OnlySlot = slot;
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }

    private static DataType? FindType(ReadOnlySpan<byte> name)
    {
        foreach (ValueTypeOperations type in ValueTypeRegistry.All)
        {
            if (Ascii.EqualsIgnoreCase(type.Name, name))
            {
                return type.Type;
            }
        }

        return null;
    }

    private ref struct ClusterScanState
    {
        public ClusterState Cluster;
        public ReadOnlySpan<byte> Pattern;
        public DataType? Type;
        public int? OnlySlot;
        public long Count;
        public long NowMs;
        public List<byte[]> Found;

        private int _firstSlot;
        private long _seen;

        /// <summary>Scans more keys for CLUSTERSCAN. Returns the next hash table cursor, or 0 when the scan of the table is complete.</summary>
        public ulong Continue(Database database, ClusterScanCursor cursor)
        {
            if (OnlySlot is { } slot && !database.MayHaveKeysOf(slot))
            {
                return 0;
            }

            _firstSlot = cursor.Slot;
            ulong position = cursor.Position;
            long stepsLeft = Math.Min(Count, long.MaxValue / StepsPerKeyWanted) * StepsPerKeyWanted;
            do
            {
                position = database.Scan(position, ref this, Visit);
            }
            while (position != 0 && stepsLeft-- > 0 && _seen < Count);
            return position;
        }

        private static void Visit(ref ClusterScanState search, KeyValueEntry entry)
        {
            int slot = search.Cluster.SlotOf(entry.Key);
            if (slot < search._firstSlot || slot > search.OnlySlot || !search.Cluster.Owns(slot))
            {
                return;
            }

            search._seen++;
            if (!entry.IsExpired(search.NowMs) && (search.Type is null || entry.Type == search.Type)
                && (GlobPattern.IsMatchAll(search.Pattern) || GlobPattern.IsMatch(search.Pattern, entry.Key)))
            {
                search.Found.Add(entry.Key.ToArray());
            }
        }
    }
}
