using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Lists;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Lists;

/// <summary>Lookup and argument helpers for the list commands.</summary>
internal static class ListLookup
{
    /// <summary>Opens a key's list for editing. If the key does not exist, creates an empty list, to which the caller must add an element.</summary>
    public static ListEditor OpenList(this CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry)
    {
        if (entry.Exists)
        {
            return context.Database.EditList(entry);
        }

        ListEditor created = context.Database.CreateList(key);
        context.Touch(context.Database.Find(key));
        return created;
    }

    /// <summary>
    /// Parses argument <paramref name="index"/> as an integer of at least <paramref name="least"/>. If it is not one, replies with the given error.
    /// </summary>
    public static bool TryReadAtLeast(this CommandContext context, int index, long least, ReadOnlySpan<byte> error, out long value)
    {
        if (DecimalNumber.TryParse(context.Args[index], out value) && value >= least)
        {
            return true;
        }

        return context.Refuse(error);
    }
}
