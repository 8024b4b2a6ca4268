using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>How commands come to the hash that they change.</summary>
internal static class HashLookup
{
    /// <summary>Reads the hash of an entry. Clients do not see fields that have expired; the master's word is that they are there until it removes them.</summary>
    public static HashView ReadHash(this CommandContext context, Entry entry) =>
        context.IgnoresExpiry ? context.Database.ReadHash(entry) : context.Database.ReadHash(entry, context.NowMs);

    /// <summary>
    /// The hash at a key for a command that changes fields, the first at argument 2 and <paramref name="step"/> apart; it is created if it is missing, and the caller then
    /// puts a field into it. False: the key holds something else, and the error is written.
    /// </summary>
    public static bool TryOpenHash(this CommandContext context, ReadOnlySpan<byte> key, int step, out HashEditor hash)
    {
        hash = default;
        if (!context.TryWrite(key, DataType.Hash, out Entry entry))
        {
            return false;
        }

        hash = context.OpenHash(key, context.DropExpiredFields(key, entry, 2, step));
        return true;
    }

    /// <summary>
    /// The lookup of a hash removes what has expired, up to a number. This sees to the fields that the command names, from argument <paramref name="first"/> on, <paramref name="step"/>
    /// apart, so that replicas do not find values that the command has not found. Returns the entry as it is then, which may be missing.
    /// </summary>
    public static Entry DropExpiredFields(this CommandContext context, ReadOnlySpan<byte> key, Entry entry, int first, int step)
    {
        if (!entry.Exists || !entry.HasExpiringFields || context.IgnoresExpiry || !context.MayExpire(key)
            || context.Database.ReadHash(entry).CountExpired(context.NowMs) == 0)
        {
            return entry;
        }

        for (int i = first; i < context.Args.Count; i += step)
        {
            context.Engine.Expiry.Fields.Remove(context.Database, key, context.Args[i], context.NowMs);
        }

        return context.Database.Find(key);
    }

    /// <summary>The hash of an entry that was looked up, created if it is missing.</summary>
    public static HashEditor OpenHash(this CommandContext context, ReadOnlySpan<byte> key, Entry entry)
    {
        if (entry.Exists)
        {
            return context.Database.EditHash(entry);
        }

        HashEditor hash = context.Database.CreateHash(key);
        context.Touch(hash.Entry);
        return hash;
    }
}
