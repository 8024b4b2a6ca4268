using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Sets;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>SADD, SREM and SMOVE.</summary>
internal static class SetWriteCommands
{
    /// <summary>SADD key member…: how many are new.</summary>
    public static void Add(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Set, out KeyValueEntry entry))
        {
            return;
        }

        SetEditor set = context.OpenSet(key, entry);
        if (context.Settings.RepliesAsRedis8)
        {
            set.PrepareToAdd(context.Args.Count - 2, context.Args[2]);
        }

        int added = 0;
        for (int i = 2; i < context.Args.Count; i++)
        {
            added += set.Add(context.Args[i]) ? 1 : 0;
        }

        if (added > 0)
        {
            context.SignalModified(key);
            context.SignalChanged(added - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Set, "sadd"u8, key);
        }

        context.Reply.Integer(added);
    }

    /// <summary>SREM key member…: the number of members removed.</summary>
    public static void Remove(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Set, out KeyValueEntry entry))
        {
            return;
        }

        int removed = 0;
        bool isEmptied = false;
        if (entry.Exists)
        {
            SetEditor set = context.Database.EditSet(entry);
            for (int i = 2; i < context.Args.Count && !isEmptied; i++)
            {
                if (set.Remove(context.Args[i]))
                {
                    removed++;
                    isEmptied = set.View.Count == 0;
                }
            }
        }

        if (removed > 0)
        {
            context.SignalModified(key);
            context.SignalChanged(removed - 1);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Set, context.IsPop ? "spop"u8 : "srem"u8, key);
            if (isEmptied)
            {
                context.RemoveEmptied(key);
            }
        }

        context.Reply.Integer(removed);
    }

    /// <summary>SMOVE source destination member: 1 if the source had it.</summary>
    public static void Move(CommandContext context)
    {
        ReadOnlySpan<byte> from = context.Args[1];
        ReadOnlySpan<byte> to = context.Args[2];
        ReadOnlySpan<byte> member = context.Args[3];
        context.LookupWrite(from);
        KeyValueEntry target = context.LookupWrite(to);

        // Look up the source key again: the lookup of the destination may have removed an expired key, which invalidates entries found earlier.
        KeyValueEntry source = context.LookupQuiet(from);
        if (!source.Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        if (source.Type != DataType.Set || (target.Exists && target.Type != DataType.Set))
        {
            context.Reply.Error(CommonErrorReplies.WrongType);
            return;
        }

        if (from.SequenceEqual(to))
        {
            context.Reply.Integer(context.Database.ReadSet(source).Contains(member) ? 1 : 0);
            return;
        }

        SetEditor left = context.Database.EditSet(source);
        if (!left.Remove(member))
        {
            context.Reply.Integer(0);
            return;
        }

        bool isEmptied = left.View.Count == 0;
        context.SignalModified(from);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Set, "srem"u8, from);
        if (isEmptied)
        {
            context.RemoveEmptied(from);
        }

        if (context.OpenSet(to, context.Database.Find(to)).Add(member))
        {
            context.SignalModified(to);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Set, "sadd"u8, to);
        }

        context.Reply.Integer(1);
    }
}
