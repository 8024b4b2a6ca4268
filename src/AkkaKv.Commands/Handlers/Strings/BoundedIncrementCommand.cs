using System.Buffers.Text;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Commands.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>
/// INCREX: a counter with bounds and an expiry. It answers the value and the increment that was applied. A result beyond a bound changes nothing, not even the
/// expiry, unless SATURATE is given. Replicas receive the result as SET.
/// </summary>
internal static class BoundedIncrementCommand
{
    /// <summary>INCREX key [BYINT n | BYFLOAT x] [SATURATE] [LBOUND low] [UBOUND high] [EX | PX | EXAT | PXAT time | PERSIST] [ENX].</summary>
    public static void Execute(CommandContext context)
    {
        if (!IncrementRequest.TryRead(context, out IncrementRequest request))
        {
            return;
        }

        if (request.IsFloat)
        {
            AddFloat(context, request);
        }
        else
        {
            AddInteger(context, request);
        }
    }

    private static void AddInteger(CommandContext context, IncrementRequest request)
    {
        long lower = long.MinValue, upper = long.MaxValue, value = 0;
        if (!TryReadBound(context, request.LowerArgument, "LBOUND", ref lower) || !TryReadBound(context, request.UpperArgument, "UBOUND", ref upper)
            || !TryBegin(context, request, hasRange: lower <= upper, out KeyValueEntry entry, out long expireAtMs))
        {
            return;
        }

        if (entry.Exists && !DecimalNumber.TryParse(entry.StringValue, out value))
        {
            context.Reply.Error(CommonErrorReplies.NotAnInteger);
            return;
        }

        Int128 sum = (Int128)value + request.Increment;
        bool applies = request.Saturates || (sum >= lower && sum <= upper);
        long result = applies ? (long)Int128.Clamp(sum, lower, upper) : value;
        Int128 applied = (Int128)result - value;
        if (applied < long.MinValue || applied > long.MaxValue)
        {
            context.Reply.Error("ERR applied increment would overflow"u8);
            return;
        }

        if (applies)
        {
            Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
            Utf8Formatter.TryFormat(result, digits, out int length);
            Store(context, request, entry, digits[..length], expireAtMs);
        }

        context.Reply.Array(2);
        context.Reply.Integer(result);
        context.Reply.Integer((long)applied);
    }

    private static void AddFloat(CommandContext context, IncrementRequest request)
    {
        ExtendedFloat lower = -ExtendedFloat.MaxValue, upper = ExtendedFloat.MaxValue, value = default;
        if (!TryReadBound(context, request.LowerArgument, "LBOUND", ref lower) || !TryReadBound(context, request.UpperArgument, "UBOUND", ref upper)
            || !TryBegin(context, request, hasRange: !upper.IsBelow(lower), out KeyValueEntry entry, out long expireAtMs))
        {
            return;
        }

        if (entry.Exists && (!ExtendedFloatReader.TryParse(entry.StringValue, out value) || value.IsInfinite))
        {
            context.Reply.Error(value.IsInfinite ? "ERR value cannot be Infinity"u8 : CommonErrorReplies.NotAFloat);
            return;
        }

        ExtendedFloat sum = value + request.FloatIncrement;
        bool isLow = sum.IsBelow(lower) || sum is { IsInfinite: true, IsNegative: true };
        bool isHigh = upper.IsBelow(sum) || sum is { IsInfinite: true, IsNegative: false };
        bool applies = request.Saturates || !(isLow || isHigh);
        ExtendedFloat result = !applies ? value : isHigh ? upper : isLow ? lower : sum;
        ExtendedFloat applied = result + -value;
        if (applied.IsInfinite)
        {
            context.Reply.Error("ERR applied increment would be Infinity"u8);
            return;
        }

        ReadOnlySpan<byte> text = result.ToHumanText(stackalloc byte[FixedPointFormatter.MaxLength]);
        if (applies)
        {
            Store(context, request, entry, text, expireAtMs);
        }

        context.Reply.Array(2);
        ReplyFloat(context.Reply, text);
        ReplyFloat(context.Reply, applied.ToHumanText(stackalloc byte[FixedPointFormatter.MaxLength]));
    }

    private static bool TryReadBound(CommandContext context, int argument, string name, ref long bound)
    {
        if (argument == 0 || DecimalNumber.TryParse(context.Args[argument], out bound))
        {
            return true;
        }

        return context.Refuse($"ERR {name} is not an integer or out of range");
    }

    private static bool TryReadBound(CommandContext context, int argument, string name, ref ExtendedFloat bound)
    {
        if (argument == 0 || ExtendedFloatReader.TryParse(context.Args[argument], out bound))
        {
            return true;
        }

        return context.Refuse($"ERR {name} is not a valid float");
    }

    /// <summary>
    /// Finishes validating an INCREX request after its bounds are parsed, in Redis's order, and looks up the key. On failure, writes the error and returns
    /// false.
    /// </summary>
    private static bool TryBegin(CommandContext context, IncrementRequest request, bool hasRange, out KeyValueEntry entry, out long expireAtMs)
    {
        entry = default;
        expireAtMs = Database.NoExpiry;
        if (!hasRange || (request.KeepsOldExpiry && !request.Expiry.HasExpiry))
        {
            return context.Refuse(hasRange ? "ERR ENX flag requires an expiration"u8 : "ERR LBOUND can't be greater than UBOUND"u8);
        }

        return StringSetCommands.TryReadExpiry(context, request.Expiry, out expireAtMs) && context.TryWriteString(context.Args[1], out entry);
    }

    private static void Store(CommandContext context, IncrementRequest request, KeyValueEntry old, ReadOnlySpan<byte> text, long expireAtMs)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        long present = old.Exists ? old.ExpireAtMs : Database.NoExpiry;
        bool setsExpiry = request.Expiry.HasExpiry && !(request.KeepsOldExpiry && present != Database.NoExpiry);
        if (setsExpiry && ExpiryChange.IsAlreadyPast(context, expireAtMs))
        {
            ExpiryChange.CountUnstored(context);
            if (old.Exists)
            {
                ExpiryChange.Delete(context, key);
            }

            return;
        }

        bool persists = request.Expiry.Has(SetAndGetExFlags.Persist);
        KeyValueEntry entry = context.StoreString(key, text, setsExpiry || persists ? expireAtMs : present);
        if (request.IsFloat)
        {
            entry.Form = StringEncodingHint.Text;
        }

        context.NotifyKeyspaceEvent(KeyspaceEvents.String, request.IsFloat ? "incrbyfloat"u8 : "incrby"u8, key);
        if (setsExpiry || (persists && present != Database.NoExpiry))
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, setsExpiry ? "expire"u8 : "persist"u8, key);
        }

        DeterministicPropagation.Set(context, key, text, expireAtMs, keepsExpiry: !setsExpiry && !persists);
    }

    /// <summary>
    /// Replies with INCREX's floating-point result. The result can have more digits than a double holds, so its stored text is written unchanged.
    /// </summary>
    private static void ReplyFloat(ReplyWriter reply, ReadOnlySpan<byte> text)
    {
        if (reply.RespVersion == 2)
        {
            reply.Bulk(text);
            return;
        }

        reply.Literal([(byte)',', .. text, .. "\r\n"u8]);
    }
}
