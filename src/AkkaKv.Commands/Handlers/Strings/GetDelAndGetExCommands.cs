using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>GETDEL and GETEX, which read a key and then change it.</summary>
internal static class GetDelAndGetExCommands
{
    /// <summary>GETDEL key: answers the value and removes the key.</summary>
    public static void GetAndDelete(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (StringReadCommands.TryReplyValue(context) && context.Database.Remove(key))
        {
            context.SignalModified(key);
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
            DeterministicPropagation.Delete(context, key, context.Settings.LazyFreeLazyUserDel);
        }
    }

    /// <summary>GETEX key [EX | PX | EXAT | PXAT time | PERSIST]: answers the value and changes the expiry.</summary>
    public static void GetAndExpire(CommandContext context)
    {
        if (!SetAndGetExOptions.TryParseGetEx(context.Args, out SetAndGetExOptions options))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryReadString(key, out KeyValueEntry entry))
        {
            return;
        }

        if (!entry.Exists)
        {
            context.Reply.NullBulk();
            return;
        }

        if (!StringSetCommands.TryReadExpiry(context, options, out long expireAtMs))
        {
            return;
        }

        StringReadCommands.Reply(context, entry);
        if (options.HasExpiry && options.ExpiryIsAbsolute && ExpiryChange.IsAlreadyPast(context, expireAtMs))
        {
            ExpiryChange.Delete(context, key);
        }
        else if (options.HasExpiry)
        {
            ExpiryChange.Set(context, key, expireAtMs);
            context.PropagateInstead("PEXPIREAT"u8, key, expireAtMs);
        }
        else if (options.Has(SetAndGetExFlags.Persist) && entry.ExpireAtMs != Database.NoExpiry)
        {
            ExpiryChange.Persist(context, key);
            context.PropagateInstead("PERSIST"u8, key);
        }
    }
}
