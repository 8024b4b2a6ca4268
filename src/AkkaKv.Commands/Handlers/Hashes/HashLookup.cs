using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Hashes;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>Looks up hashes for commands.</summary>
internal static class HashLookup
{
    /// <summary>Reads an entry's hash. Expired fields are hidden from clients, but visible to the master's commands until the master removes them.</summary>
    public static HashView ReadHash(this CommandContext context, KeyValueEntry entry) =>
        context.IgnoresExpiry ? context.Database.ReadHash(entry) : context.Database.ReadHash(entry, context.NowMs);

    /// <summary>
    /// Opens a hash for a command that changes the fields at argument 2 and every <paramref name="step"/> arguments after it. Creates a missing hash, to which
    /// the caller must add a field. If the key has another type, writes the error and returns false.
    /// </summary>
    public static bool TryOpenHash(this CommandContext context, ReadOnlySpan<byte> key, int step, out HashEditor hash)
    {
        hash = default;
        if (!context.TryWrite(key, DataType.Hash, out KeyValueEntry entry))
        {
            return false;
        }

        hash = context.OpenHash(key, context.DropExpiredFields(key, entry, 2, step));
        return true;
    }

    /// <summary>
    /// Removes the expired hash fields that the command names, at argument <paramref name="first"/> and every <paramref name="step"/> arguments after it.
    /// Returns the key's updated entry; the key may no longer exist. This is needed because looking up a key removes only some of its expired fields, and a
    /// replica that replays the command must not see a field that the master treated as gone.
    /// </summary>
    public static KeyValueEntry DropExpiredFields(this CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, int first, int step)
    {
        if (!entry.Exists || !entry.HasExpiringFields || context.IgnoresExpiry || !context.MayExpire(key)
            || context.Database.ReadHash(entry).CountExpired(context.NowMs) == 0)
        {
            return entry;
        }

        for (int i = first; i < context.Args.Count; i += step)
        {
            context.RemoveExpiredField(key, context.Args[i]);
        }

        return context.Database.Find(key);
    }

    /// <summary>Returns the hash stored at a key that was already looked up, and creates the hash if the key is missing.</summary>
    public static HashEditor OpenHash(this CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry)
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
