using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HEXPIRE, HPEXPIRE, HEXPIREAT, HPEXPIREAT and HPERSIST, of Redis 7.4: fields of a hash that expire. They answer a number for each field.</summary>
internal static class FieldExpireCommands
{
    private const int NoField = -2;
    private const int NoExpiry = -1;
    private const int NotMet = 0;
    private const int Done = 1;
    private const int Deleted = 2;

    /// <summary>HEXPIRE key seconds [NX | XX | GT | LT] FIELDS n field….</summary>
    public static void InSeconds(CommandContext context) => Expire(context, inSeconds: true, absolute: false);

    /// <summary>HPEXPIRE key milliseconds [NX | XX | GT | LT] FIELDS n field….</summary>
    public static void InMilliseconds(CommandContext context) => Expire(context, inSeconds: false, absolute: false);

    /// <summary>HEXPIREAT key unix-seconds [NX | XX | GT | LT] FIELDS n field….</summary>
    public static void AtSeconds(CommandContext context) => Expire(context, inSeconds: true, absolute: true);

    /// <summary>HPEXPIREAT key unix-milliseconds [NX | XX | GT | LT] FIELDS n field….</summary>
    public static void AtMilliseconds(CommandContext context) => Expire(context, inSeconds: false, absolute: true);

    /// <summary>HPERSIST key FIELDS n field…: removes the fields' expiry times.</summary>
    public static void Persist(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Hash, out KeyValueEntry entry)
            || !HashFieldListParser.TryRead(context, 2, HashFieldListParser.NoCount, out int first))
        {
            return;
        }

        entry = context.DropExpiredFields(key, entry, first, 1);
        context.Reply.Array(context.Args.Count - first);
        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        for (int i = first; i < context.Args.Count; i++)
        {
            if (!entry.Exists || !context.ReadHash(entry).TryGet(context.Args[i], out _, out long expireAtMs))
            {
                context.Reply.Integer(NoField);
            }
            else if (expireAtMs == Database.NoExpiry)
            {
                context.Reply.Integer(NoExpiry);
            }
            else
            {
                HashEditor hash = context.Database.EditHash(entry);
                hash.SetExpiry(context.Args[i], Database.NoExpiry);
                entry = hash.Entry;
                changed.Add(i);
                context.Reply.Integer(Done);
            }
        }

        if (changed.Count > 0)
        {
            context.SignalModified(key);
            changed.Notify("hpersist"u8);
            changed.PropagatePersist();
        }
    }

    private static void Expire(CommandContext context, bool inSeconds, bool absolute)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!context.TryWrite(key, DataType.Hash, out KeyValueEntry entry) || !FieldExpiryArgument.TryRead(context, 2, inSeconds, absolute, out long expireAtMs)
            || !FieldExpireRequest.TryRead(context, out FieldExpireRequest request))
        {
            return;
        }

        entry = context.DropExpiredFields(key, entry, request.First, 1);
        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        bool isEmptied = false;
        context.Reply.Array(request.Count);
        for (int i = request.First; i < request.First + request.Count; i++)
        {
            int result = entry.Exists && !isEmptied ? Expire(context, ref entry, context.Args[i], request.Conditions, expireAtMs) : NoField;
            context.Reply.Integer(result);
            if (result is Done or Deleted)
            {
                changed.Add(i);
            }

            if (result == Deleted)
            {
                isEmptied = context.Database.ReadHash(entry).Count == 0;
                context.PropagateInstead("HDEL"u8, key, context.Args[i]);
            }
        }

        if (changed.Count == 0)
        {
            return;
        }

        if (ExpiryChange.IsAlreadyPast(context, expireAtMs))
        {
            context.Statistics.ExpiredFields += changed.Count;
            changed.EndRemoval(isEmptied);
            return;
        }

        // Propagate only the first condition (NX, XX, GT or LT), because Redis 7.4 accepts just one, before FIELDS. Omitting the others is safe, because only
        // the hash fields that met them all are propagated.
        changed.End("hexpire"u8);
        changed.PropagateExpiry(expireAtMs, condition: context.IsWord(3, "FIELDS"u8) ? default : context.Args[3]);
    }

    private static int Expire(CommandContext context, ref KeyValueEntry entry, ReadOnlySpan<byte> field, ExpiryConditions condition, long expireAtMs)
    {
        if (!context.ReadHash(entry).TryGet(field, out _, out long present))
        {
            return NoField;
        }

        if (!condition.Allows(present, expireAtMs))
        {
            return NotMet;
        }

        HashEditor hash = context.Database.EditHash(entry);
        bool isPast = ExpiryChange.IsAlreadyPast(context, expireAtMs);
        if (isPast)
        {
            hash.Remove(field);
        }
        else if (expireAtMs != present)
        {
            hash.SetExpiry(field, expireAtMs);
        }

        entry = hash.Entry;
        return isPast ? Deleted : Done;
    }
}
