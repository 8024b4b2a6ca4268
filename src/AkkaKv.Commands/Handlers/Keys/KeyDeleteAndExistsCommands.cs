using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>DEL, UNLINK, EXISTS, TOUCH and TYPE.</summary>
internal static class KeyDeleteAndExistsCommands
{
    /// <summary>DEL key…: the number of keys removed. Large values are freed as by UNLINK if <c>lazyfree-lazy-user-del</c> is on.</summary>
    public static void Delete(CommandContext context) => Remove(context, context.Settings.LazyFreeLazyUserDel);

    /// <summary>UNLINK key…: like DEL, but frees large values in the background.</summary>
    public static void Unlink(CommandContext context) => Remove(context, inBackground: true);

    /// <summary>EXISTS key…: the number of keys that exist. A key named twice counts twice.</summary>
    public static void Exists(CommandContext context)
    {
        int found = 0;
        for (int i = 1; i < context.Args.Count; i++)
        {
            found += context.LookupMetadata(context.Args[i]).Exists ? 1 : 0;
        }

        context.Reply.Integer(found);
    }

    /// <summary>TOUCH key…: updates the keys' access times and replies with the number that exist.</summary>
    public static void Touch(CommandContext context)
    {
        int found = 0;
        for (int i = 1; i < context.Args.Count; i++)
        {
            found += context.LookupRead(context.Args[i]).Exists ? 1 : 0;
        }

        context.Reply.Integer(found);
    }

    /// <summary>TYPE key.</summary>
    public static void Type(CommandContext context)
    {
        KeyValueEntry entry = context.LookupMetadata(context.Args[1]);
        context.Reply.SimpleString(entry.Exists ? ValueTypeRegistry.Of(entry.Type).Name : "none"u8);
    }

    private static void Remove(CommandContext context, bool inBackground)
    {
        int removed = 0;
        for (int i = 1; i < context.Args.Count; i++)
        {
            ReadOnlySpan<byte> key = context.Args[i];
            if (context.LookupWrite(key).Exists && context.LazyFree.Remove(context.Database, key, inBackground))
            {
                context.SignalModified(key);
                context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "del"u8, key);
                removed++;
            }
        }

        context.Reply.Integer(removed);
    }
}
