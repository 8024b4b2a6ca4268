using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HGETDEL and HGETEX, which read fields and then change them. They reply with a value or null for each field.</summary>
internal static class FieldGetAndChangeCommands
{
    /// <summary>HGETDEL key FIELDS n field….</summary>
    public static void GetAndDelete(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (context.TryWrite(key, DataType.Hash, out KeyValueEntry entry)
            && HashFieldListParser.TryRead(context, 2, HashFieldListParser.NoCount, out int first))
        {
            ReplyAndRemove(context, context.DropExpiredFields(key, entry, first, 1), first, context.Args.Count);
        }
    }

    /// <summary>HGETEX key [EX | PX | EXAT | PXAT time | PERSIST] FIELDS n field….</summary>
    public static void GetAndExpire(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Hash, out KeyValueEntry entry)
            || !HashFieldCommandOptions.TryRead(context, forSet: false, out HashFieldCommandOptions options))
        {
            return;
        }

        entry = context.DropExpiredFields(key, entry, options.First, 1);
        bool hasTime = options.ExpireAtMs != Database.NoExpiry;
        if (hasTime && ExpiryChange.IsAlreadyPast(context, options.ExpireAtMs))
        {
            context.Statistics.ExpiredFields += ReplyAndRemove(context, entry, options.First, options.End);
            return;
        }

        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        context.Reply.Array(options.End - options.First);
        for (int i = options.First; i < options.End; i++)
        {
            if (TryReply(context, entry, i, out long present) && (hasTime || (options.Persists && present != Database.NoExpiry)))
            {
                HashEditor hash = context.Database.EditHash(entry);
                hash.SetExpiry(context.Args[i], options.ExpireAtMs);
                entry = hash.Entry;
                changed.Add(i);
            }
        }

        if (changed.Count == 0)
        {
            return;
        }

        changed.End(hasTime ? "hexpire"u8 : "hpersist"u8);
        if (hasTime)
        {
            changed.PropagateExpiry(options.ExpireAtMs);
        }
        else
        {
            changed.PropagatePersist();
        }
    }

    /// <summary>Replies with the values of the named hash fields, removes those fields, and returns how many were removed.</summary>
    private static int ReplyAndRemove(CommandContext context, KeyValueEntry entry, int first, int end)
    {
        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        bool isEmptied = false;
        context.Reply.Array(end - first);
        for (int i = first; i < end; i++)
        {
            if (TryReply(context, isEmptied ? default : entry, i, out _))
            {
                HashEditor hash = context.Database.EditHash(entry);
                hash.Remove(context.Args[i]);
                entry = hash.Entry;
                isEmptied = hash.View.Count == 0;
                changed.Add(i);
            }
        }

        if (changed.Count > 0)
        {
            changed.PropagateRemoval();
            changed.EndRemoval(isEmptied);
        }

        return changed.Count;
    }

    /// <summary>Replies with the value of the field that an argument names. If the field is missing, replies with null and returns false.</summary>
    private static bool TryReply(CommandContext context, KeyValueEntry entry, int argument, out long expireAtMs)
    {
        expireAtMs = Database.NoExpiry;
        if (entry.Exists && context.ReadHash(entry).TryGet(context.Args[argument], out CollectionElement value, out expireAtMs))
        {
            context.Reply.Bulk(value);
            return true;
        }

        context.Reply.NullBulk();
        return false;
    }
}
