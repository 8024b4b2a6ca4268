using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HSET, HMSET, HSETNX and HDEL.</summary>
internal static class FieldWriteCommands
{
    /// <summary>HSET key field value…: sets hash fields, and replies with the number of new fields.</summary>
    public static void Set(CommandContext context)
    {
        if (TrySetAll(context, out int added))
        {
            context.Reply.Integer(added);
        }
    }

    /// <summary>HMSET key field value…, the older form of HSET, which replies OK.</summary>
    public static void MultiSet(CommandContext context)
    {
        if (TrySetAll(context, out _))
        {
            context.Reply.Ok();
        }
    }

    /// <summary>HSETNX key field value: sets a hash field unless it exists, and replies with 1 if it was set.</summary>
    public static void SetIfAbsent(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryOpenHash(key, step: 2, out HashEditor hash))
        {
            return;
        }

        if (hash.View.Contains(context.Args[2]))
        {
            context.Reply.Integer(0);
            return;
        }

        hash.Set(context.Args[2], context.Args[3]);
        context.ChangedFields.ResetTo(2).End("hset"u8);
        context.Reply.Integer(1);
    }

    /// <summary>HDEL key field…: deletes hash fields, and replies with the number deleted.</summary>
    public static void Delete(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        entry = context.DropExpiredFields(key, entry, 2, 1);
        ChangedHashFieldTracker deleted = context.ChangedFields.Begin();
        bool isEmptied = false;
        if (entry.Exists)
        {
            HashEditor hash = context.Database.EditHash(entry);
            for (int i = 2; i < context.Args.Count && !isEmptied; i++)
            {
                if (hash.Remove(context.Args[i]))
                {
                    deleted.Add(i);
                    isEmptied = hash.View.Count == 0;
                }
            }
        }

        if (deleted.Count > 0)
        {
            deleted.EndRemoval(isEmptied);
        }

        context.Reply.Integer(deleted.Count);
    }

    private static bool TrySetAll(CommandContext context, out int added)
    {
        added = 0;
        if (context.Args.Count % 2 != 0)
        {
            context.WrongArgumentCount();
            return false;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryOpenHash(key, step: 2, out HashEditor hash))
        {
            return false;
        }

        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        for (int i = 2; i < context.Args.Count; i += 2)
        {
            added += hash.Set(context.Args[i], context.Args[i + 1]) ? 1 : 0;
            changed.Add(i);
        }

        changed.End("hset"u8);
        return true;
    }
}
