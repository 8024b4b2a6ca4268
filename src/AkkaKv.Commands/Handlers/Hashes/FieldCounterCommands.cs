using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Commands.Text;
using AkkaKv.Definitions;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HINCRBY and HINCRBYFLOAT. A missing field counts as 0.</summary>
/// <remarks>After HINCRBYFLOAT of a field that expires, replicas get the expiry too. In Redis 7.4 the field no longer expires on replicas.</remarks>
internal static class FieldCounterCommands
{
    /// <summary>HINCRBY key field increment.</summary>
    public static void Increment(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        ReadOnlySpan<byte> field = context.Args[2];
        if (!context.TryReadInteger(3, out long increment) || !TryFindHash(context, key, out KeyValueEntry entry))
        {
            return;
        }

        long value = 0;
        if (TryFind(context, entry, field, out CollectionElement old, out long expireAtMs) && !old.TryGetInteger(out value))
        {
            context.Reply.Error("ERR hash value is not an integer"u8);
            return;
        }

        long sum = unchecked(value + increment);
        if (((value ^ sum) & (increment ^ sum)) < 0)
        {
            context.Reply.Error("ERR increment or decrement would overflow"u8);
            return;
        }

        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        System.Buffers.Text.Utf8Formatter.TryFormat(sum, digits, out int length);
        Store(context, key, entry, digits[..length], "hincrby"u8);
        context.Reply.Integer(sum);

        // If the field has an expiry, propagate the resulting value instead of HINCRBY. If Redis 8.8 replayed HINCRBY from a file after the field's expiry
        // time, it would restart the counter from 0 and drop the expiry.
        if (expireAtMs != Database.NoExpiry)
        {
            DeterministicPropagation.SetField(context, key, field, digits[..length], expireAtMs);
        }
    }

    /// <summary>HINCRBYFLOAT key field increment. Replicas receive the result, because their floating-point arithmetic might differ.</summary>
    public static void IncrementByFloat(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        ReadOnlySpan<byte> field = context.Args[2];
        if (!ExtendedFloatReader.TryParse(context.Args[3], out ExtendedFloat increment))
        {
            context.Reply.Error(CommonErrorReplies.NotAFloat);
            return;
        }

        if (increment.IsInfinite)
        {
            context.Reply.Error("ERR value is NaN or Infinity"u8);
            return;
        }

        if (!TryFindHash(context, key, out KeyValueEntry entry))
        {
            return;
        }

        ExtendedFloat value = default;
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        if (TryFind(context, entry, field, out CollectionElement old, out long expireAtMs) && !ExtendedFloatReader.TryParse(old.AsBytes(scratch), out value))
        {
            context.Reply.Error("ERR hash value is not a float"u8);
            return;
        }

        value += increment;
        if (value.IsInfinite)
        {
            context.Reply.Error("ERR increment would produce NaN or Infinity"u8);
            return;
        }

        ReadOnlySpan<byte> text = value.ToHumanText(stackalloc byte[FixedPointFormatter.MaxLength]);
        Store(context, key, entry, text, "hincrbyfloat"u8);
        context.Reply.Bulk(text);
        DeterministicPropagation.SetField(context, key, field, text, expireAtMs);
    }

    private static bool TryFindHash(CommandContext context, ReadOnlySpan<byte> key, out KeyValueEntry entry)
    {
        if (!context.TryWrite(key, DataType.Hash, out entry))
        {
            return false;
        }

        entry = context.DropExpiredFields(key, entry, 2, context.Args.Count);
        return true;
    }

    private static bool TryFind(CommandContext context, KeyValueEntry entry, ReadOnlySpan<byte> field, out CollectionElement value, out long expireAtMs)
    {
        value = default;
        expireAtMs = Database.NoExpiry;
        return entry.Exists && context.ReadHash(entry).TryGet(field, out value, out expireAtMs);
    }

    private static void Store(CommandContext context, ReadOnlySpan<byte> key, KeyValueEntry entry, ReadOnlySpan<byte> value, ReadOnlySpan<byte> eventName)
    {
        context.OpenHash(key, entry).Set(context.Args[2], value, keepsExpiry: true);
        context.ChangedFields.ResetTo(2).End(eventName);
    }
}
