using System.Text;
using AkkaKv.Definitions;

namespace AkkaKv.Commands.Handlers.SortedSets;

/// <summary>The options of ZADD.</summary>
[Flags]
internal enum ZAddFlags
{
    /// <summary>ZADD without options.</summary>
    None = 0,

    /// <summary>NX: existing members keep their scores.</summary>
    OnlyNew = 1,

    /// <summary>XX: only existing members are updated, and none are added.</summary>
    OnlyPresent = 2,

    /// <summary>GT: a score only grows.</summary>
    OnlyGreater = 4,

    /// <summary>LT: a score only decreases.</summary>
    OnlyLess = 8,

    /// <summary>CH: changed scores are counted too.</summary>
    CountChanged = 16,

    /// <summary>INCR: the score is an increment, and the new score the reply.</summary>
    Increment = 32,
}

/// <summary>Parses and validates the options of ZADD.</summary>
internal static class ZAddOptionParser
{
    /// <summary>Parses the options; false if they are invalid. <paramref name="first"/> is the argument index of the first score.</summary>
    public static bool TryRead(CommandContext context, ref ZAddFlags flags, out int first)
    {
        first = 2;
        while (first < context.Args.Count && Word(context.Args[first]) is var flag and not ZAddFlags.None)
        {
            flags |= flag;
            first++;
        }

        int rest = context.Args.Count - first;
        if (rest == 0 || rest % 2 != 0)
        {
            return context.Refuse(CommonErrorReplies.Syntax);
        }

        return AreCompatible(context, flags, rest / 2);
    }

    private static bool AreCompatible(CommandContext context, ZAddFlags flags, int members)
    {
        const ZAddFlags Direction = ZAddFlags.OnlyGreater | ZAddFlags.OnlyLess;
        bool onlyNew = (flags & ZAddFlags.OnlyNew) != 0;
        if (onlyNew && (flags & ZAddFlags.OnlyPresent) != 0)
        {
            return context.Refuse("ERR XX and NX options at the same time are not compatible"u8);
        }

        if ((onlyNew && (flags & Direction) != 0) || (flags & Direction) == Direction)
        {
            return context.Refuse("ERR GT, LT, and/or NX options at the same time are not compatible"u8);
        }

        if ((flags & ZAddFlags.Increment) != 0 && members > 1)
        {
            return context.Refuse("ERR INCR option supports a single increment-element pair"u8);
        }

        return true;
    }

    private static ZAddFlags Word(ReadOnlySpan<byte> text) => text.Length switch
    {
        2 => ((text[0] | 0x20) << 8 | (text[1] | 0x20)) switch
        {
            ('n' << 8) | 'x' => ZAddFlags.OnlyNew,
            ('x' << 8) | 'x' => ZAddFlags.OnlyPresent,
            ('g' << 8) | 't' => ZAddFlags.OnlyGreater,
            ('l' << 8) | 't' => ZAddFlags.OnlyLess,
            ('c' << 8) | 'h' => ZAddFlags.CountChanged,
            _ => ZAddFlags.None,
        },
        4 when Ascii.EqualsIgnoreCase(text, "INCR"u8) => ZAddFlags.Increment,
        _ => ZAddFlags.None,
    };
}
