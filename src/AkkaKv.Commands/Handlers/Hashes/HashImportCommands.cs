using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HIMPORT: a connection declares field names once, and then sends only the values of each hash. The hashes are ordinary ones.</summary>
/// <remarks>
/// SET is propagated as DEL and HSET, but publishes no del event. Fieldsets last until RESET. A router repeats a client's fieldsets at every shard and after a
/// failover, and gives that client connections of its own while it has any.
/// </remarks>
internal static class HashImportCommands
{
    private const int FirstField = 3;
    private const int FirstValue = 4;

    /// <summary>HIMPORT PREPARE fieldset field….</summary>
    public static void Prepare(CommandContext context)
    {
        if (Fieldset.Of(context.Args.ToList()[FirstField..]) is not { } fieldset)
        {
            context.Reply.Error("ERR duplicate field name in fieldset"u8);
            return;
        }

        (context.Session.Fieldsets ??= new SessionFieldsets()).Set(context.Args[2], fieldset);
        context.Reply.Ok();
    }

    /// <summary>HIMPORT DISCARD fieldset.</summary>
    public static void Discard(CommandContext context) => context.Reply.Integer(context.Session.Fieldsets?.Remove(context.Args[2]) == true ? 1 : 0);

    /// <summary>HIMPORT DISCARDALL.</summary>
    public static void DiscardAll(CommandContext context)
    {
        context.Reply.Integer(context.Session.Fieldsets?.Count ?? 0);
        context.Session.Fieldsets = null;
    }

    /// <summary>HIMPORT SET key fieldset value…: replaces the hash and its expiry. Replicas lack the fieldset, so they get DEL and HSET.</summary>
    public static void Set(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[2];
        if (!context.TryWrite(key, DataType.Hash, out _))
        {
            return;
        }

        Fieldset? fieldset = context.Session.Fieldsets?.Find(context.Args[3]);
        if (fieldset is null || fieldset.Names.Count != context.Args.Count - FirstValue)
        {
            context.Reply.Error(fieldset is null ? "ERR no such fieldset"u8 : "ERR value count does not match fieldset field count"u8);
            return;
        }

        if (context.Database.Find(key).Exists)
        {
            context.Database.RemoveToReplace(key);
            context.PropagateInstead("DEL"u8, key);
        }

        context.PropagateInstead(2 + (2 * fieldset.Names.Count));
        context.PropagateArgument("HSET"u8);
        context.PropagateArgument(key);
        HashEditor hash = context.OpenHash(key, entry: default);
        for (int i = 0; i < fieldset.Names.Count; i++)
        {
            ReadOnlySpan<byte> value = context.Args[FirstValue + fieldset.Positions[i]];
            hash.Set(fieldset.Names[i], value);
            context.PropagateArgument(fieldset.Names[i]);
            context.PropagateArgument(value);
        }

        context.SignalModified(key);
        context.ChangedFields.Notify("hset"u8, key, fieldset.Names);
        context.Reply.Ok();
    }
}
