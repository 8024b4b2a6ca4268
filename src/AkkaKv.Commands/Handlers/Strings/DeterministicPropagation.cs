using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>
/// Helpers for commands whose effect depends on the clock or the CPU. Such a command is replicated as a write of its result, with absolute expiry times.
/// </summary>
internal static class DeterministicPropagation
{
    /// <summary>
    /// Propagates a newer command or option as a SET that Redis 7.0 understands. If <paramref name="keepsExpiry"/> is true, it uses KEEPTTL and ignores the
    /// given expiry time.
    /// </summary>
    public static void Set(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs, bool keepsExpiry)
    {
        if (keepsExpiry)
        {
            SetKeepingExpiry(context, key, value);
        }
        else if (expireAtMs == Database.NoExpiry)
        {
            context.PropagateInstead("SET"u8, key, value);
        }
        else
        {
            SetWithExpiry(context, key, value, expireAtMs);
        }
    }

    /// <summary>Propagates SET key value PXAT time, for any command that set a value with an expiry.</summary>
    public static void SetWithExpiry(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        context.PropagateInstead(5);
        context.PropagateArgument("SET"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(value);
        context.PropagateArgument("PXAT"u8);
        context.PropagateArgument(expireAtMs);
    }

    /// <summary>Propagates SET key value KEEPTTL, for a computed result that could differ on another processor.</summary>
    public static void SetKeepingExpiry(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        context.PropagateInstead(4);
        context.PropagateArgument("SET"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(value);
        context.PropagateArgument("KEEPTTL"u8);
    }

    /// <summary>Propagates a computed result as HSET key field value. HSET clears the field's expiry, so a kept expiry is set again.</summary>
    public static void SetField(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long expireAtMs)
    {
        context.PropagateInstead(4);
        context.PropagateArgument("HSET"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(field);
        context.PropagateArgument(value);
        if (expireAtMs != Database.NoExpiry)
        {
            ExpireField(context, key, field, expireAtMs);
        }
    }

    /// <summary>Propagates a hash field's expiry as HPEXPIREAT key time FIELDS 1 field.</summary>
    public static void ExpireField(CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> field, long expireAtMs)
    {
        context.PropagateInstead(6);
        context.PropagateArgument("HPEXPIREAT"u8);
        context.PropagateArgument(key);
        context.PropagateArgument(expireAtMs);
        context.PropagateArgument("FIELDS"u8);
        context.PropagateArgument(1);
        context.PropagateArgument(field);
    }

    /// <summary>Propagates a deletion as DEL, or as UNLINK if the value is to be freed lazily.</summary>
    public static void Delete(CommandContext context, ReadOnlySpan<byte> key, bool lazily) =>
        context.PropagateInstead(lazily ? "UNLINK"u8 : "DEL"u8, key);

    /// <summary>Propagates the command, omitting every <paramref name="word"/> from argument <paramref name="first"/> on.</summary>
    public static void WithoutWord(CommandContext context, ReadOnlySpan<byte> word, int first)
    {
        RequestArguments arguments = context.Args;
        int kept = first;
        for (int i = first; i < arguments.Count; i++)
        {
            kept += Ascii.EqualsIgnoreCase(arguments[i], word) ? 0 : 1;
        }

        context.PropagateInstead(kept);
        for (int i = 0; i < arguments.Count; i++)
        {
            if (i < first || !Ascii.EqualsIgnoreCase(arguments[i], word))
            {
                context.PropagateArgument(arguments[i]);
            }
        }
    }

    /// <summary>Propagates a command of the EXPIRE family as PEXPIREAT, with the client's conditions.</summary>
    public static void AsPexpireAt(CommandContext context, long expireAtMs)
    {
        RequestArguments arguments = context.Args;
        context.PropagateInstead(arguments.Count);
        context.PropagateArgument("PEXPIREAT"u8);
        context.PropagateArgument(arguments[1]);
        context.PropagateArgument(expireAtMs);
        for (int i = 3; i < arguments.Count; i++)
        {
            context.PropagateArgument(arguments[i]);
        }
    }
}
