using AkkaKv.Definitions;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>Lookup and storage helpers for the string commands. A method that returns false has written the error.</summary>
internal static class StringCommandHelpers
{
    /// <summary>Looks up a string key for reading; it may be missing. If it has another type, writes the error and returns false.</summary>
    public static bool TryReadString(this CommandContext context, ReadOnlySpan<byte> key, out KeyValueEntry entry)
    {
        entry = context.LookupRead(key);
        return context.IsStringOrMissing(entry);
    }

    /// <summary>Looks up a string key for writing; it may be missing. If it has another type, writes the error and returns false.</summary>
    public static bool TryWriteString(this CommandContext context, ReadOnlySpan<byte> key, out KeyValueEntry entry)
    {
        entry = context.LookupWrite(key);
        return context.IsStringOrMissing(entry);
    }

    /// <summary>
    /// The maximum length of a string value in bytes. For clients it is proto-max-bulk-len, because a longer value could not be sent. That setting does not
    /// apply to commands replicated from a master.
    /// </summary>
    public static long SizeLimit(this CommandContext context) =>
        context.IsReplicated ? Database.MaxLength : context.Settings.ProtoMaxBulkLength;

    /// <summary>Whether a string may grow by <paramref name="added"/> bytes within the size limit; checked before memory is allocated.</summary>
    public static bool FitsSizeLimit(this CommandContext context, long length, long added)
    {
        if (length <= context.SizeLimit() - added)
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.StringTooLong);
    }

    /// <summary>Replaces a key's whole value. Shared by all forms of SET.</summary>
    public static KeyValueEntry StoreString(this CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        KeyValueEntry entry = context.Database.SetString(key, value, expireAtMs);
        context.Touch(entry);
        context.SignalModified(key);
        return entry;
    }

    /// <summary>
    /// Like <see cref="StoreString"/>, but the key keeps its expiry. <paramref name="found"/> must be the result of looking up the key immediately before.
    /// </summary>
    public static KeyValueEntry UpdateString(this CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry found, ReadOnlySpan<byte> value)
    {
        if (!context.Database.TryOverwriteString(found, value))
        {
            return context.StoreString(key, value, found.Exists ? found.ExpireAtMs : Database.NoExpiry);
        }

        context.Touch(found);
        context.SignalModified(key);
        return found;
    }

    /// <summary>
    /// Like <see cref="StoreString"/>, but for a value that is not derived from the old value (as with SET, unlike INCR). Keyspace notifications report the key
    /// as overwritten.
    /// </summary>
    public static KeyValueEntry ReplaceString(this CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        DataType? before = context.TypeAt(context.Database, key);
        KeyValueEntry entry = context.StoreString(key, value, expireAtMs);
        context.NotifyOverwrite(context.Database, key, before);
        return entry;
    }

    /// <summary>
    /// Like <see cref="ReplaceString"/>, but for a key that has not been looked up yet. If the key has expired, its removal is published first, as on any other
    /// access.
    /// </summary>
    public static KeyValueEntry OverwriteString(this CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        if (context.Database.ExpiringCount > 0 || context.Effects.AnnouncesOverwrites)
        {
            context.LookupWrite(key);
            return context.ReplaceString(key, value, expireAtMs);
        }

        long keys = context.Database.Count;
        KeyValueEntry entry = context.Database.SetString(key, value, expireAtMs);
        if (context.Database.Count == keys)
        {
            context.CountUse(entry);
        }

        context.SignalModified(key);
        return entry;
    }

    /// <summary>
    /// Opens a string of <paramref name="length"/> bytes for editing in place. A missing key is created, and added bytes are zero. The handler must signal the
    /// change itself. If <paramref name="written"/> is given, it must change no other existing byte.
    /// </summary>
    public static Span<byte> OpenString(this CommandContext context, ReadOnlySpan<byte> key, int length, Range? written = null)
    {
        Span<byte> value = context.Database.ResizeString(key, length, written);
        context.Touch(context.Database.Find(key));
        return value;
    }

    /// <summary>Writes the error for an expiry that is not positive or is too far away.</summary>
    public static void ReplyInvalidExpiry(this CommandContext context) =>
        context.Reply.Error($"ERR invalid expire time in '{context.Row.FullName}' command");

    /// <summary>Returns true if the key holds a string or does not exist. Otherwise writes the WRONGTYPE error.</summary>
    public static bool IsStringOrMissing(this CommandContext context, KeyValueEntry entry)
    {
        if (!entry.Exists || entry.Type == DataType.String)
        {
            return true;
        }

        return context.Refuse(CommonErrorReplies.WrongType);
    }
}
