using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>SET and its older forms: SETNX, SETEX, PSETEX, GETSET.</summary>
internal static class StringSetCommands
{
    /// <summary>SET key value [NX | XX | IFEQ value | IFNE value | IFDEQ digest | IFDNE digest] [GET] [EX | PX | EXAT | PXAT time | KEEPTTL].</summary>
    public static void Set(CommandContext context)
    {
        if (context.Args.Count == 3)
        {
            // Fast path for plain SET, the most common form: no options to check and no old value to keep.
            ReadOnlySpan<byte> key = context.Args[1];
            context.OverwriteString(key, context.Args[2], Database.NoExpiry);
            context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
            context.Reply.Ok();
            return;
        }

        if (!SetAndGetExOptions.TryParseSet(context.Args, out SetAndGetExOptions options))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        SetWith(context, options);
    }

    private static void SetWith(CommandContext context, in SetAndGetExOptions options)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (!TryReadExpiry(context, options, out long expireAtMs))
        {
            return;
        }

        bool returnsOld = options.Has(SetAndGetExFlags.ReturnOld);
        KeyValueEntry old = returnsOld ? context.LookupRead(key) : context.LookupWrite(key);
        if ((returnsOld && !context.IsStringOrMissing(old)) || !TryTest(context, options, old, out bool holds))
        {
            return;
        }

        bool existed = old.Exists;
        expireAtMs = existed && options.Has(SetAndGetExFlags.KeepExpiry) ? old.ExpireAtMs : expireAtMs;
        if (returnsOld && existed)
        {
            StringReadCommands.Reply(context, old);
        }
        else if (returnsOld || !holds)
        {
            context.Reply.NullBulk();
        }

        if (!holds)
        {
            return;
        }

        Store(context, options, existed, expireAtMs);
        if (!returnsOld)
        {
            context.Reply.Ok();
        }
    }

    /// <summary>Tests SET's conditions against the key's old value. Returns false after writing an error.</summary>
    private static bool TryTest(CommandContext context, in SetAndGetExOptions options, KeyValueEntry old, out bool holds)
    {
        holds = !options.Has(
            old.Exists ? SetAndGetExFlags.IfAbsent : SetAndGetExFlags.IfPresent | SetAndGetExFlags.IfEqual | SetAndGetExFlags.IfDigestEqual);
        return !holds || !old.Exists || options.ComparedArgument == 0
            || (context.IsStringOrMissing(old)
                && StringComparisonCondition.TryTest(context, options.Flags, context.Args[options.ComparedArgument], old.StringValue, out holds));
    }

    private static void Store(CommandContext context, in SetAndGetExOptions options, bool existed, long expireAtMs)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        ReadOnlySpan<byte> value = context.Args[2];

        // Redis 8 does not store a key whose expiry is already past; Redis 7.0 stores it and lets it expire.
        if (options.HasExpiry && context.Settings.RepliesAsRedis8 && ExpiryChange.IsAlreadyPast(context, expireAtMs))
        {
            ExpiryChange.CountUnstored(context);
            if (existed)
            {
                ExpiryChange.Delete(context, key);
            }

            return;
        }

        context.ReplaceString(key, value, expireAtMs);
        context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        if (options.HasExpiry || options.ComparedArgument != 0)
        {
            DeterministicPropagation.Set(context, key, value, expireAtMs, keepsExpiry: options.Has(SetAndGetExFlags.KeepExpiry));
        }
        else if (options.Has(SetAndGetExFlags.ReturnOld))
        {
            DeterministicPropagation.WithoutWord(context, "GET"u8, first: 3);
        }

        if (options.HasExpiry)
        {
            context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "expire"u8, key);
        }
    }

    /// <summary>SETNX key value: 1 if it was set.</summary>
    public static void SetIfAbsent(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[1];
        if (context.LookupWrite(key).Exists)
        {
            context.Reply.Integer(0);
            return;
        }

        context.StoreString(key, context.Args[2], Database.NoExpiry);
        context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        context.Reply.Integer(1);
    }

    /// <summary>SETEX key seconds value.</summary>
    public static void SetWithSeconds(CommandContext context) => SetWithExpiry(context, inSeconds: true);

    /// <summary>PSETEX key milliseconds value.</summary>
    public static void SetWithMilliseconds(CommandContext context) => SetWithExpiry(context, inSeconds: false);

    /// <summary>GETSET key value: the old value, null if there was none.</summary>
    public static void GetAndSet(CommandContext context)
    {
        if (!StringReadCommands.TryReplyValue(context))
        {
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        context.ReplaceString(key, context.Args[2], Database.NoExpiry);
        context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        context.PropagateInstead("SET"u8, key, context.Args[2]);
    }

    /// <summary>
    /// Parses the time in the expiry option of SET or GETEX; without that option the key never expires. On failure, writes the error and returns false.
    /// </summary>
    internal static bool TryReadExpiry(CommandContext context, in SetAndGetExOptions options, out long expireAtMs)
    {
        expireAtMs = Database.NoExpiry;
        return !options.HasExpiry
            || TryReadExpiry(context, options.ExpiryArgument, options.ExpiryIsInSeconds, options.ExpiryIsAbsolute, out expireAtMs);
    }

    private static void SetWithExpiry(CommandContext context, bool inSeconds)
    {
        if (!TryReadExpiry(context, 2, inSeconds, absolute: false, out long expireAtMs))
        {
            return;
        }

        ReadOnlySpan<byte> key = context.Args[1];
        ReadOnlySpan<byte> value = context.Args[3];
        context.OverwriteString(key, value, expireAtMs);
        context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        DeterministicPropagation.SetWithExpiry(context, key, value, expireAtMs);
        context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "expire"u8, key);
        context.Reply.Ok();
    }

    private static bool TryReadExpiry(CommandContext context, int argument, bool inSeconds, bool absolute, out long expireAtMs)
    {
        expireAtMs = Database.NoExpiry;
        if (!context.TryReadInteger(argument, out long number))
        {
            return false;
        }

        if (ExpiryTime.TryConvertPositive(number, inSeconds, absolute, context.NowMs, out expireAtMs))
        {
            return true;
        }

        context.ReplyInvalidExpiry();
        return false;
    }
}
