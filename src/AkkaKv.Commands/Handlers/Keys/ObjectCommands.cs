using AkkaKv.Engine.Storage;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>OBJECT ENCODING, REFCOUNT, IDLETIME and FREQ, which report a value's internals.</summary>
/// <remarks>
/// ENCODING gives the name that the reported version would show, although small lists and sets are always compact here. A small hash is listpackex only while a
/// field expires. At 8.8, a list is a listpack again once it has shrunk to half a listpack's limit, a small set is one again after a slot move, and embstr
/// depends on the key's current name.
/// </remarks>
internal static class ObjectCommands
{
    // Redis 7.0 shares one object for each non-negative integer below this bound, and reports a special reference count for those.
    private const long SharedIntegers = 10_000;
    private const long SharedReferenceCount = int.MaxValue;

    /// <summary>OBJECT ENCODING key.</summary>
    public static void Encoding(CommandContext context)
    {
        if (TryFind(context, out KeyValueEntry entry))
        {
            context.Reply.Bulk(EncodingOf(context, entry));
        }
    }

    /// <summary>OBJECT REFCOUNT key: 1, except for the small integers that Redis shares, which report its marker value.</summary>
    public static void ReferenceCount(CommandContext context)
    {
        if (TryFind(context, out KeyValueEntry entry))
        {
            bool shared = !context.Settings.RepliesAsRedis8 && IsInteger(entry, out long number) && number is >= 0 and < SharedIntegers;
            context.Reply.Integer(shared ? SharedReferenceCount : 1);
        }
    }

    /// <summary>OBJECT IDLETIME key: seconds since the last access.</summary>
    public static void IdleTime(CommandContext context)
    {
        if (!TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        if (context.Settings.MaxMemoryPolicy.IsLfu)
        {
            context.Reply.Error(
                "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between policies at runtime LRU and LFU "u8
                    + "data will take some time to adjust."u8);
            return;
        }

        context.Reply.Integer(KeyLastAccessClock.IdleSeconds(entry.AccessClock, context.NowMs));
    }

    /// <summary>OBJECT FREQ key: the logarithmic counter of uses, 0 to 255.</summary>
    public static void Frequency(CommandContext context)
    {
        if (!TryFind(context, out KeyValueEntry entry))
        {
            return;
        }

        if (!context.Settings.MaxMemoryPolicy.IsLfu)
        {
            context.Reply.Error(
                "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU "u8
                    + "and LFU data will take some time to adjust."u8);
            return;
        }

        context.Reply.Integer(LfuCounter.At(entry.AccessClock, context.NowMs, context.Settings.LfuDecayMinutes));
    }

    private static bool TryFind(CommandContext context, out KeyValueEntry entry)
    {
        entry = context.LookupQuiet(context.Args[2]);
        if (!entry.Exists)
        {
            context.Reply.NullBulk();
        }

        return entry.Exists;
    }

    /// <summary>The reply of OBJECT ENCODING.</summary>
    internal static ReadOnlySpan<byte> EncodingOf(CommandContext context, KeyValueEntry entry) =>
        context.Settings.RepliesAsRedis8 ? ValueTypeRegistry.Of(entry.Type).Redis8EncodingOf(entry) : EncodingOf(entry);

    /// <summary>Returns the name that Redis 7.0's OBJECT ENCODING reports for a key's value.</summary>
    internal static ReadOnlySpan<byte> EncodingOf(KeyValueEntry entry) => ValueTypeRegistry.Of(entry.Type).EncodingOf(entry);

    private static bool IsInteger(KeyValueEntry entry, out long number)
    {
        number = 0;
        return entry.Type == DataType.String && entry.Form == StringEncodingHint.Plain && DecimalNumber.TryParse(entry.StringValue, out number);
    }
}
