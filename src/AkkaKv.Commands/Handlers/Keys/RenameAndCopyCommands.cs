using System.Text;
using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>RENAME, RENAMENX, MOVE and COPY, which move or copy a value and its expiry to another key or database.</summary>
internal static class RenameAndCopyCommands
{
    /// <summary>RENAME key newkey.</summary>
    public static void Rename(CommandContext context)
    {
        if (TryRename(context, onlyIfFree: false, out _))
        {
            context.Reply.Ok();
        }
    }

    /// <summary>RENAMENX key newkey: 1 if the new name was free.</summary>
    public static void RenameIfFree(CommandContext context)
    {
        if (TryRename(context, onlyIfFree: true, out bool renamed))
        {
            context.Reply.Integer(renamed ? 1 : 0);
        }
    }

    private static bool TryRename(CommandContext context, bool onlyIfFree, out bool renamed)
    {
        ReadOnlySpan<byte> from = context.Args[1];
        ReadOnlySpan<byte> to = context.Args[2];
        renamed = false;
        if (!context.LookupWrite(from).Exists)
        {
            return context.Refuse(CommonErrorReplies.NoSuchKey);
        }

        if (from.SequenceEqual(to) || (context.LookupWrite(to).Exists && onlyIfFree))
        {
            return true;
        }

        if (!RuleLinks.AllowRename(context, from, to))
        {
            return false;
        }

        DataType? before = context.TypeAt(context.Database, to);
        context.Database.Rename(from, to);
        RuleLinks.FollowRename(context, from, to);
        context.SignalModified(from);
        context.SignalModified(to);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "rename_from"u8, from);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "rename_to"u8, to);
        context.NotifyOverwrite(context.Database, to, before);
        renamed = true;
        return true;
    }

    /// <summary>MOVE key db: 1 if the key existed in this database and not in the target.</summary>
    public static void Move(CommandContext context)
    {
        if (!context.TryReadDatabase(2, out Database target))
        {
            return;
        }

        if (target == context.Database)
        {
            context.Reply.Error("ERR source and destination objects are the same"u8);
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.LookupWrite(key).Exists || context.LookupIn(target, key).Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        context.Database.MoveTo(key, target);
        context.SignalModified(key);
        context.SignalModified(target, key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "move_from"u8, key);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "move_to"u8, key, target);
        context.Reply.Integer(1);
    }

    /// <summary>COPY source destination [DB n] [REPLACE]: 1 if it was copied.</summary>
    public static void Copy(CommandContext context)
    {
        if (!TryReadCopyOptions(context, out Database target, out bool replaces))
        {
            return;
        }

        ReadOnlySpan<byte> from = context.Args[1];
        ReadOnlySpan<byte> to = context.Args[2];
        if (target == context.Database && from.SequenceEqual(to))
        {
            context.Reply.Error("ERR source and destination objects are the same"u8);
            return;
        }

        bool isThere = false;
        if (!context.LookupRead(from).Exists || ((isThere = context.LookupIn(target, to).Exists) && !replaces))
        {
            context.Reply.Integer(0);
            return;
        }

        if (!CopyAsRestorePropagation.TryPrepare(context, context.Database.Find(from), out ReadOnlyMemory<byte> payload))
        {
            return;
        }

        DataType? before = context.TypeAt(target, to);
        context.Database.CopyTo(from, target, to);
        CopyAsRestorePropagation.Propagate(context, target, to, payload.Span);
        if (isThere)
        {
            // When COPY replaces a key, Redis deletes that key first, so it publishes a "new" keyspace event. Do the same.
            context.NotifyKeyspaceEvent(KeyspaceEvents.NewKey, "new"u8, to, target);
        }

        context.Touch(target.Find(to));
        context.SignalModified(target, to);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "copy_to"u8, to, target);
        context.NotifyOverwrite(target, to, before);
        context.Reply.Integer(1);
    }

    private static bool TryReadCopyOptions(CommandContext context, out Database target, out bool replaces)
    {
        target = context.Database;
        replaces = false;
        for (int i = 3; i < context.Args.Count; i++)
        {
            ReadOnlySpan<byte> word = context.Args[i];
            if (Ascii.EqualsIgnoreCase(word, "REPLACE"u8))
            {
                replaces = true;
            }
            else if (Ascii.EqualsIgnoreCase(word, "DB"u8) && i + 1 < context.Args.Count)
            {
                if (!context.TryReadDatabase(++i, out target))
                {
                    return false;
                }
            }
            else
            {
                return context.Refuse(CommonErrorReplies.Syntax);
            }
        }

        return true;
    }
}
