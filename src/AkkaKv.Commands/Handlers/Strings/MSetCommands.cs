using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>MSET, MSETNX and MSETEX.</summary>
internal static class MSetCommands
{
    /// <summary>MSET key value…: sets all keys, replacing values of any type.</summary>
    public static void MultiSet(CommandContext context)
    {
        if (IsComplete(context))
        {
            SetAll(context);
            context.Reply.Ok();
        }
    }

    /// <summary>MSETNX key value…: sets all if none of them exists.</summary>
    public static void MultiSetIfAbsent(CommandContext context)
    {
        if (!IsComplete(context))
        {
            return;
        }

        for (int i = 1; i < context.Args.Count; i += 2)
        {
            if (context.LookupWrite(context.Args[i]).Exists)
            {
                context.Reply.Integer(0);
                return;
            }
        }

        SetAll(context);
        context.Reply.Integer(1);
    }

    /// <summary>
    /// MSETEX n key value… [NX | XX] [EX | PX | EXAT | PXAT time | KEEPTTL]: 1 if all were set, 0 if none. Replicas receive a SET for each key.
    /// </summary>
    public static void MultiSetWithExpiry(CommandContext context)
    {
        if (!TryReadOptions(context, out int end, out SetAndGetExOptions options) || !StringSetCommands.TryReadExpiry(context, options, out long expireAtMs))
        {
            return;
        }

        for (int i = 2; i < end && options.Has(SetAndGetExFlags.IfAbsent | SetAndGetExFlags.IfPresent); i += 2)
        {
            if (options.Has(context.LookupWrite(context.Args[i]).Exists ? SetAndGetExFlags.IfAbsent : SetAndGetExFlags.IfPresent))
            {
                context.Reply.Integer(0);
                return;
            }
        }

        bool keepsExpiry = options.Has(SetAndGetExFlags.KeepExpiry);
        for (int i = 2; i < end; i += 2)
        {
            ReadOnlySpan<byte> key = context.Args[i];
            KeyValueEntry old = context.LookupWrite(key);
            context.ReplaceString(key, context.Args[i + 1], keepsExpiry && old.Exists ? old.ExpireAtMs : expireAtMs);
            DeterministicPropagation.Set(context, key, context.Args[i + 1], expireAtMs, keepsExpiry);
            if (options.HasExpiry)
            {
                // Redis publishes the "expire" keyspace event before the "set" event for MSETEX, but after it for SET.
                context.NotifyKeyspaceEvent(KeyspaceEvents.Generic, "expire"u8, key);
            }

            context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        }

        context.Reply.Integer(1);
    }

    /// <summary>
    /// Parses MSETEX's count and options; <paramref name="end"/> is the argument index after the last value. On failure, writes the error and returns false.
    /// </summary>
    private static bool TryReadOptions(CommandContext context, out int end, out SetAndGetExOptions options)
    {
        (end, options) = (0, default);
        if (!DecimalNumber.TryParse(context.Args[1], out long count) || count is < 1 or > int.MaxValue)
        {
            return context.Refuse("ERR invalid numkeys value"u8);
        }

        if (count * 2 > context.Args.Count - 2)
        {
            return context.Refuse("ERR wrong number of key-value pairs"u8);
        }

        end = 2 + ((int)count * 2);
        if (!SetAndGetExOptions.TryParseMultiSet(context.Args, end, mixesTimes: context.IsReplicated, out options))
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        return true;
    }

    private static bool IsComplete(CommandContext context)
    {
        if (context.Args.Count % 2 == 1)
        {
            return true;
        }

        context.WrongArgumentCount();
        return false;
    }

    private static void SetAll(CommandContext context)
    {
        int lookAheadAt = 1;
        for (int i = 1; i < context.Args.Count; i += 2)
        {
            if (i == lookAheadAt)
            {
                lookAheadAt = context.LookAhead(i, step: 2);
            }

            ReadOnlySpan<byte> key = context.Args[i];
            context.OverwriteString(key, context.Args[i + 1], Database.NoExpiry);
            context.NotifyKeyspaceEvent(KeyspaceEvents.String, "set"u8, key);
        }
    }
}
