using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>The options of SET, MSETEX and GETEX, as flags.</summary>
[Flags]
public enum SetAndGetExFlags
{
    /// <summary>The SET, MSETEX or GETEX command has no options.</summary>
    None = 0,

    /// <summary>NX: only if the key does not exist.</summary>
    IfAbsent = 1,

    /// <summary>XX: only if the key exists.</summary>
    IfPresent = 2,

    /// <summary>The GET option of SET: reply with the key's old value.</summary>
    ReturnOld = 4,

    /// <summary>KEEPTTL: the key keeps its expiry.</summary>
    KeepExpiry = 8,

    /// <summary>PERSIST: the key loses its expiry.</summary>
    Persist = 16,

    /// <summary>EX: seconds from now.</summary>
    Seconds = 32,

    /// <summary>PX: milliseconds from now.</summary>
    Milliseconds = 64,

    /// <summary>EXAT: Unix time in seconds.</summary>
    AtSeconds = 128,

    /// <summary>PXAT: Unix time in milliseconds.</summary>
    AtMilliseconds = 256,

    /// <summary>IFEQ: only if the key has this value.</summary>
    IfEqual = 512,

    /// <summary>IFNE: only if the key is missing or has another value.</summary>
    IfNotEqual = 1024,

    /// <summary>IFDEQ: only if the key's value has this digest.</summary>
    IfDigestEqual = 2048,

    /// <summary>IFDNE: only if the key is missing or its value has another digest.</summary>
    IfDigestNotEqual = 4096,
}

/// <summary>The options of SET (from argument 3), GETEX (from argument 2) and MSETEX (after its values).</summary>
/// <param name="Flags">The options that were given.</param>
/// <param name="ExpiryArgument">The argument index of the time after EX, PX, EXAT or PXAT; 0 if there is none.</param>
/// <param name="ComparedArgument">The argument index of the value or digest after IFEQ, IFNE, IFDEQ or IFDNE; 0 if there is none.</param>
public readonly record struct SetAndGetExOptions(SetAndGetExFlags Flags, int ExpiryArgument, int ComparedArgument = 0)
{
    private const SetAndGetExFlags AnyComparison =
        SetAndGetExFlags.IfEqual | SetAndGetExFlags.IfNotEqual | SetAndGetExFlags.IfDigestEqual | SetAndGetExFlags.IfDigestNotEqual;

    private const SetAndGetExFlags AnyTime =
        SetAndGetExFlags.Seconds | SetAndGetExFlags.Milliseconds | SetAndGetExFlags.AtSeconds | SetAndGetExFlags.AtMilliseconds;

    /// <summary>Whether the command has an EX, PX, EXAT or PXAT option.</summary>
    public bool HasExpiry => ExpiryArgument != 0;

    /// <summary>Whether the expiry was given as a point in time.</summary>
    public bool ExpiryIsAbsolute => (Flags & (SetAndGetExFlags.AtSeconds | SetAndGetExFlags.AtMilliseconds)) != 0;

    /// <summary>Whether the expiry was given in seconds.</summary>
    public bool ExpiryIsInSeconds => (Flags & (SetAndGetExFlags.Seconds | SetAndGetExFlags.AtSeconds)) != 0;

    /// <summary>Whether the command has the option <paramref name="flag"/>.</summary>
    public bool Has(SetAndGetExFlags flag) => (Flags & flag) != 0;

    /// <summary>
    /// Parses SET's options; returns false where Redis replies "syntax error". An option may be repeated, in which case its last value applies.
    /// </summary>
    public static bool TryParseSet(in RequestArguments arguments, out SetAndGetExOptions options) =>
        TryParse(arguments, 3, forSet: true, mixesTimes: false, out options);

    /// <summary>Parses GETEX's options; returns false where Redis replies "syntax error".</summary>
    public static bool TryParseGetEx(in RequestArguments arguments, out SetAndGetExOptions options) =>
        TryParse(arguments, 2, forSet: false, mixesTimes: false, out options);

    /// <summary>
    /// Parses MSETEX's options, which are those of SET except GET and the comparisons such as IFEQ. Returns false where Redis replies "syntax error".
    /// </summary>
    /// <param name="arguments">The arguments of MSETEX.</param>
    /// <param name="first">The index of the first option, which follows the last key-value pair.</param>
    /// <param name="mixesTimes">
    /// Whether PXAT may follow, and override, another expiry option. Redis and Valkey propagate such commands: if a client repeats EX, they convert only the
    /// last one to PXAT.
    /// </param>
    /// <param name="options">The parsed options.</param>
    public static bool TryParseMultiSet(in RequestArguments arguments, int first, bool mixesTimes, out SetAndGetExOptions options) =>
        TryParse(arguments, first, forSet: true, mixesTimes, out options) && !options.Has(SetAndGetExFlags.ReturnOld | AnyComparison);

    /// <summary>The flag of EX, PX, EXAT or PXAT; <see cref="SetAndGetExFlags.None"/> for any other word.</summary>
    public static SetAndGetExFlags TimeOf(ReadOnlySpan<byte> text) =>
        TryReadWord(text, forSet: false, out SetAndGetExFlags word, out _) ? word & AnyTime : SetAndGetExFlags.None;

    /// <summary>Parses IFEQ, IFNE, IFDEQ or IFDNE; <see cref="SetAndGetExFlags.None"/> for any other word.</summary>
    public static SetAndGetExFlags ComparisonOf(ReadOnlySpan<byte> word) =>
        Ascii.EqualsIgnoreCase(word, "IFEQ"u8) ? SetAndGetExFlags.IfEqual
        : Ascii.EqualsIgnoreCase(word, "IFNE"u8) ? SetAndGetExFlags.IfNotEqual
        : Ascii.EqualsIgnoreCase(word, "IFDEQ"u8) ? SetAndGetExFlags.IfDigestEqual
        : Ascii.EqualsIgnoreCase(word, "IFDNE"u8) ? SetAndGetExFlags.IfDigestNotEqual
        : SetAndGetExFlags.None;

    private static bool TryParse(in RequestArguments arguments, int first, bool forSet, bool mixesTimes, out SetAndGetExOptions options)
    {
        SetAndGetExFlags flags = SetAndGetExFlags.None;
        int expiryArgument = 0, comparedArgument = 0;
        options = default;
        for (int i = first; i < arguments.Count; i++)
        {
            if (!TryReadWord(arguments[i], forSet, out SetAndGetExFlags word, out SetAndGetExFlags conflicts))
            {
                return false;
            }

            flags &= mixesTimes && word == SetAndGetExFlags.AtMilliseconds ? ~AnyTime : ~SetAndGetExFlags.None;
            if ((flags & conflicts) != 0 || ((word & (AnyTime | AnyComparison)) != 0 && ++i == arguments.Count))
            {
                return false;
            }

            flags |= word;
            expiryArgument = (word & AnyTime) != 0 ? i : expiryArgument;
            comparedArgument = (word & AnyComparison) != 0 ? i : comparedArgument;
        }

        options = new SetAndGetExOptions(flags, expiryArgument, comparedArgument);
        return true;
    }

    /// <summary>
    /// Parses one option of SET, MSETEX or GETEX. <paramref name="conflicts"/> receives the options that must not appear before it in the request.
    /// </summary>
    private static bool TryReadWord(ReadOnlySpan<byte> text, bool forSet, out SetAndGetExFlags word, out SetAndGetExFlags conflicts)
    {
        conflicts = SetAndGetExFlags.None;
        if (text.Length == 2)
        {
            int letters = ((text[0] | 0x20) << 8) | (text[1] | 0x20);
            (word, conflicts) = letters switch
            {
                ('n' << 8) | 'x' when forSet => (SetAndGetExFlags.IfAbsent, SetAndGetExFlags.IfPresent),
                ('x' << 8) | 'x' when forSet => (SetAndGetExFlags.IfPresent, SetAndGetExFlags.IfAbsent),
                ('e' << 8) | 'x' => (SetAndGetExFlags.Seconds, AllTimesBut(SetAndGetExFlags.Seconds)),
                ('p' << 8) | 'x' => (SetAndGetExFlags.Milliseconds, AllTimesBut(SetAndGetExFlags.Milliseconds)),
                _ => (SetAndGetExFlags.None, SetAndGetExFlags.None),
            };
        }
        else if (Ascii.EqualsIgnoreCase(text, "EXAT"u8))
        {
            (word, conflicts) = (SetAndGetExFlags.AtSeconds, AllTimesBut(SetAndGetExFlags.AtSeconds));
        }
        else if (Ascii.EqualsIgnoreCase(text, "PXAT"u8))
        {
            (word, conflicts) = (SetAndGetExFlags.AtMilliseconds, AllTimesBut(SetAndGetExFlags.AtMilliseconds));
        }
        else if (forSet)
        {
            word = Ascii.EqualsIgnoreCase(text, "GET"u8) ? SetAndGetExFlags.ReturnOld
                : Ascii.EqualsIgnoreCase(text, "KEEPTTL"u8) ? SetAndGetExFlags.KeepExpiry
                : ComparisonOf(text);

            // As in Redis, SET rejects NX or XX before a comparison option such as IFEQ, but accepts them after it.
            conflicts = word == SetAndGetExFlags.KeepExpiry ? AnyTime
                : word == SetAndGetExFlags.ReturnOld ? SetAndGetExFlags.None
                : (AnyComparison | SetAndGetExFlags.IfAbsent | SetAndGetExFlags.IfPresent) & ~word;
        }
        else
        {
            word = Ascii.EqualsIgnoreCase(text, "PERSIST"u8) ? SetAndGetExFlags.Persist : SetAndGetExFlags.None;
            conflicts = AnyTime;
        }

        return word != SetAndGetExFlags.None;
    }

    private static SetAndGetExFlags AllTimesBut(SetAndGetExFlags own) => (AnyTime | SetAndGetExFlags.KeepExpiry | SetAndGetExFlags.Persist) & ~own;
}
