using System.Collections.Frozen;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>The options with which a write can safely run twice in a row.</summary>
public enum RepeatRule
{
    /// <summary>The write is never repeatable.</summary>
    Never,

    /// <summary>The write is repeatable with any options.</summary>
    Always,

    /// <summary>SET: with an expiry, but without a condition or GET.</summary>
    ExpiryOnly,

    /// <summary>EXPIRE: without a condition after its time.</summary>
    NoCondition,

    /// <summary>ZADD: without options before its first score.</summary>
    NoLeadingOption,

    /// <summary>JSON.SET: of the whole document, without an option. Another path may select something else the second time.</summary>
    WholeDocument,
}

/// <summary>
/// Writes that leave the same data when they run twice in a row, and whose reply the client does not depend on. A repeated <c>SET lock id NX</c> also leaves
/// the same data, but tells the holder that it did not get the lock. Data nodes and routers both need this list.
/// </summary>
public static class RepeatableWrites
{
    /// <summary>The rules, by the commands' names.</summary>
    public static FrozenDictionary<string, RepeatRule> Rules { get; } = new (string Names, RepeatRule Rule)[]
    {
        ("del getex hdel hmset hset lset mset persist pfadd psetex sadd setex setrange srem unlink xack xdel zrem zremrangebylex zremrangebyscore",
            RepeatRule.Always),
        ("set", RepeatRule.ExpiryOnly),
        ("expire expireat pexpire pexpireat", RepeatRule.NoCondition),
        ("geoadd zadd", RepeatRule.NoLeadingOption),
        ("json.set", RepeatRule.WholeDocument),
    }.SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(name, row.Rule))).ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The effects of a write under this rule.</summary>
    public static RequestEffects EffectsOf(this RepeatRule rule, in Arguments request) =>
        rule != RepeatRule.Never && Allows(rule, request) ? RequestEffects.Overwrites : RequestEffects.Unrepeatable;

    private static bool Allows(RepeatRule rule, in Arguments request) => rule switch
    {
        RepeatRule.Always => true,
        RepeatRule.ExpiryOnly => request.Count == 3 || (request.Count == 4 && Ascii.EqualsIgnoreCase(request[3], "KEEPTTL"u8))
            || (request.Count == 5 && IsExpiry(request[3])),
        RepeatRule.NoCondition => request.Count == 3,
        RepeatRule.NoLeadingOption => request.Count > 2 && request[2] is [var first, ..] && !char.IsAsciiLetter((char)first),
        RepeatRule.WholeDocument => request.Count == 4 && request[2] is [(byte)'$' or (byte)'.'],
        _ => false,
    };

    private static bool IsExpiry(ReadOnlySpan<byte> option) =>
        Ascii.EqualsIgnoreCase(option, "EX"u8) || Ascii.EqualsIgnoreCase(option, "PX"u8) || Ascii.EqualsIgnoreCase(option, "EXAT"u8)
            || Ascii.EqualsIgnoreCase(option, "PXAT"u8);
}
