using System.Collections.Frozen;
using System.Text;

namespace AkkaKv.Protocol;

/// <summary>A rule that says with which options a write command can safely run twice in a row.</summary>
public enum WriteRetrySafetyRule
{
    /// <summary>The write is never safe to run twice.</summary>
    Never,

    /// <summary>The write can safely run twice, whatever its options.</summary>
    Always,

    /// <summary>SET is repeatable with an expiry, but not with a condition or GET.</summary>
    ExpiryOnly,

    /// <summary>EXPIRE is repeatable if no condition follows its time.</summary>
    NoCondition,

    /// <summary>ZADD is repeatable if no option precedes its first score.</summary>
    NoLeadingOption,

    /// <summary>
    /// JSON.SET can safely run twice if it sets the whole document and has no option. Any other path may select different values on the second run.
    /// </summary>
    WholeDocument,
}

/// <summary>
/// Lists the write commands that can safely run twice in a row: the data ends up the same, and the client does not depend on the reply. <c>SET lock id NX</c>
/// is not safe, because a repeat would tell the lock's holder that it did not get the lock. Both data nodes and routers use this list.
/// </summary>
public static class RetrySafeWrites
{
    /// <summary>Maps a write command's name to the rule for when it can safely run twice.</summary>
    public static FrozenDictionary<string, WriteRetrySafetyRule> Rules { get; } = new (string Names, WriteRetrySafetyRule Rule)[]
    {
        ("del getex hdel hmset hset lset mset persist pfadd psetex sadd setex setrange srem unlink xack xdel zrem zremrangebylex zremrangebyscore",
            WriteRetrySafetyRule.Always),
        ("set", WriteRetrySafetyRule.ExpiryOnly),
        ("expire expireat pexpire pexpireat", WriteRetrySafetyRule.NoCondition),
        ("geoadd zadd", WriteRetrySafetyRule.NoLeadingOption),
        ("json.set", WriteRetrySafetyRule.WholeDocument),
    }.SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(name, row.Rule))).ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Classifies a write request as repeatable or not, according to its command's rule.</summary>
    public static RequestRetrySafety EffectsOf(this WriteRetrySafetyRule rule, in RequestArguments request) =>
        rule != WriteRetrySafetyRule.Never && Allows(rule, request) ? RequestRetrySafety.Overwrites : RequestRetrySafety.Unrepeatable;

    private static bool Allows(WriteRetrySafetyRule rule, in RequestArguments request) => rule switch
    {
        WriteRetrySafetyRule.Always => true,
        WriteRetrySafetyRule.ExpiryOnly => request.Count == 3 || (request.Count == 4 && Ascii.EqualsIgnoreCase(request[3], "KEEPTTL"u8))
            || (request.Count == 5 && IsExpiry(request[3])),
        WriteRetrySafetyRule.NoCondition => request.Count == 3,
        WriteRetrySafetyRule.NoLeadingOption => request.Count > 2 && request[2] is [var first, ..] && !char.IsAsciiLetter((char)first),
        WriteRetrySafetyRule.WholeDocument => request.Count == 4 && request[2] is [(byte)'$' or (byte)'.'],
        _ => false,
    };

    private static bool IsExpiry(ReadOnlySpan<byte> option) =>
        Ascii.EqualsIgnoreCase(option, "EX"u8) || Ascii.EqualsIgnoreCase(option, "PX"u8) || Ascii.EqualsIgnoreCase(option, "EXAT"u8)
            || Ascii.EqualsIgnoreCase(option, "PXAT"u8);
}
