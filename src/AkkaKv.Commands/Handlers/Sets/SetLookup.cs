using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Sets;

namespace AkkaKv.Commands.Handlers.Sets;

/// <summary>Looks up sets for commands.</summary>
internal static class SetLookup
{
    /// <summary>
    /// Looks up a set for reading. Returns false if the key is missing (then <paramref name="isMissing"/> is true) or has another type (then the error is
    /// written).
    /// </summary>
    public static bool TryReadSet(this CommandContext context, ReadOnlySpan<byte> key, out SetView set, out bool isMissing)
    {
        set = default;
        isMissing = false;
        if (!context.TryRead(key, DataType.Set, out KeyValueEntry entry))
        {
            return false;
        }

        isMissing = !entry.Exists;
        if (entry.Exists)
        {
            set = context.Database.ReadSet(entry);
        }

        return entry.Exists;
    }

    /// <summary>
    /// Returns the set stored at a key that was already looked up. If the key is missing, creates the set, to which the caller must add a member.
    /// </summary>
    public static SetEditor OpenSet(this CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry)
    {
        if (entry.Exists)
        {
            return context.Database.EditSet(entry);
        }

        SetEditor set = context.Database.CreateSet(key);
        context.Touch(set.Entry);
        return set;
    }
}
