using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HSETEX. Redis 8 and Valkey also propagate HINCRBYFLOAT as HSETEX, and Valkey does the same for HINCRBY on a field with an expiry.</summary>
internal static class HSetExCommand
{
    /// <summary>HSETEX key [NX | XX] [FNX | FXX] [EX | PX | EXAT | PXAT time | KEEPTTL] FIELDS n field value…: 1 if all were set, 0 if none.</summary>
    public static void Execute(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!HashFieldCommandOptions.TryRead(context, forSet: true, out HashFieldCommandOptions options)
            || !context.TryWrite(key, DataType.Hash, out KeyValueEntry entry))
        {
            return;
        }

        entry = context.DropExpiredFields(key, entry, options.First, 2);
        if (!Allows(context, options, entry))
        {
            context.Reply.Integer(0);
            return;
        }

        ChangedHashFieldTracker changed = context.ChangedFields.Begin();
        HashEditor hash = context.OpenHash(key, entry);
        bool hasTime = options.ExpireAtMs != Database.NoExpiry;
        bool isPast = hasTime && ExpiryChange.IsAlreadyPast(context, options.ExpireAtMs);
        for (int i = options.First; i < options.End; i += 2)
        {
            // Keep the old expiry until the new one replaces it, because removing a hash's only field expiry would change its memory layout.
            hash.Set(context.Args[i], context.Args[i + 1], keepsExpiry: options.KeepsExpiry || hasTime);
            if (hasTime && !isPast)
            {
                hash.SetExpiry(context.Args[i], options.ExpireAtMs);
            }

            changed.Add(i);
        }

        if (isPast)
        {
            changed.End("hset"u8);
            Remove(context, options, hash, changed);
        }
        else
        {
            PropagateValues(context, options, hash);
            changed.End("hset"u8);
            if (hasTime)
            {
                changed.PropagateExpiry(options.ExpireAtMs);
                changed.Notify("hexpire"u8);
            }
        }

        context.Reply.Integer(1);
    }

    private static bool Allows(CommandContext context, HashFieldCommandOptions options, KeyValueEntry entry)
    {
        if (!Holds(options.OfKey, entry.Exists))
        {
            return false;
        }

        for (int i = options.First; i < options.End && options.OfFields != HsetexExistenceCondition.Any; i += 2)
        {
            if (!Holds(options.OfFields, entry.Exists && context.ReadHash(entry).Contains(context.Args[i])))
            {
                return false;
            }
        }

        return true;
    }

    private static bool Holds(HsetexExistenceCondition wanted, bool exists) =>
        wanted != (exists ? HsetexExistenceCondition.Absent : HsetexExistenceCondition.Present);

    /// <summary>
    /// Removes the fields of an HSETEX whose expiry time is already in the past. Keyspace notifications report the fields as set and then removed, but only the
    /// removal is propagated.
    /// </summary>
    private static void Remove(CommandContext context, HashFieldCommandOptions options, HashEditor hash, ChangedHashFieldTracker changed)
    {
        for (int i = options.First; i < options.End && hash.View.Count > 0; i += 2)
        {
            context.Statistics.ExpiredFields += hash.Remove(context.Args[i]) ? 1 : 0;
        }

        changed.PropagateRemoval();
        changed.EndRemoval(isEmptied: hash.View.Count == 0);
    }

    /// <summary>
    /// Propagates HSETEX as HSET. Because HSET clears the expiry of the fields that it sets, the expiry times preserved by KEEPTTL are propagated after it.
    /// </summary>
    private static void PropagateValues(CommandContext context, HashFieldCommandOptions options, HashEditor hash)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        context.PropagateInstead(2 + options.End - options.First);
        context.PropagateArgument("HSET"u8);
        context.PropagateArgument(key);
        for (int i = options.First; i < options.End; i++)
        {
            context.PropagateArgument(context.Args[i]);
        }

        for (int i = options.First; i < options.End && options.KeepsExpiry; i += 2)
        {
            if (hash.View.TryGet(context.Args[i], out _, out long expireAtMs) && expireAtMs != Database.NoExpiry)
            {
                DeterministicPropagation.ExpireField(context, key, context.Args[i], expireAtMs);
            }
        }
    }
}
