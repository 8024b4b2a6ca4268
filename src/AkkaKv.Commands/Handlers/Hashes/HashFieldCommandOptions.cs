using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Hashes;

/// <summary>HSETEX's condition on the existence of the key or the fields.</summary>
internal enum HsetexExistenceCondition
{
    /// <summary>HSETEX has no existence condition.</summary>
    Any,

    /// <summary>NX or FNX: the key or the fields must not exist.</summary>
    Absent,

    /// <summary>XX or FXX: the key or the fields must exist.</summary>
    Present,
}

/// <summary>The arguments of HSETEX and HGETEX after the key: options and FIELDS n …, in any order.</summary>
internal struct HashFieldCommandOptions
{
    public const string FieldsTwice = "ERR FIELDS keyword specified multiple times";
    public const string NoFields = "ERR missing FIELDS argument";
    public const string TooFewFields = "ERR wrong number of arguments";

    /// <summary>The argument index of the first field.</summary>
    public int First { get; private set; }

    /// <summary>The index just past the command's last hash field or value argument.</summary>
    public int End { get; private set; }

    /// <summary>The fields' expiry time in Unix milliseconds, or <see cref="Database.NoExpiry"/> if none was given.</summary>
    public long ExpireAtMs { get; private set; }

    /// <summary>HSETEX's KEEPTTL: the fields keep their expiry times.</summary>
    public bool KeepsExpiry { get; private set; }

    /// <summary>HGETEX's PERSIST: the fields lose their expiry times.</summary>
    public bool Persists { get; private set; }

    /// <summary>The condition on the key's existence, from Valkey's NX or XX.</summary>
    public HsetexExistenceCondition OfKey { get; private set; }

    /// <summary>HSETEX's FNX or FXX condition: none or all of the named fields must exist.</summary>
    public HsetexExistenceCondition OfFields { get; private set; }

    /// <summary>The error for an unknown option. Redis quotes it up to its first zero byte.</summary>
    public static string Unknown(ReadOnlySpan<byte> word) => "ERR unknown argument: " + Encoding.Latin1.GetString(CString.Of(word));

    /// <summary>Reads the options of HSETEX (<paramref name="forSet"/>) or HGETEX. On failure the error is written and false returned.</summary>
    public static bool TryRead(CommandContext context, bool forSet, out HashFieldCommandOptions options)
    {
        options = new HashFieldCommandOptions { ExpireAtMs = Database.NoExpiry };
        for (int i = 2; i < context.Args.Count; i++)
        {
            if (!(context.IsWord(i, "FIELDS"u8) ? options.TryReadFields(context, ref i, step: forSet ? 2 : 1) : options.TryReadOption(context, ref i, forSet)))
            {
                return false;
            }
        }

        return options.First != 0 || context.Refuse(NoFields);
    }

    private bool TryReadFields(CommandContext context, ref int i, int step)
    {
        if (First != 0)
        {
            return context.Refuse(FieldsTwice);
        }

        if (i + 1 == context.Args.Count)
        {
            context.WrongArgumentCount();
            return false;
        }

        if (!DecimalNumber.TryParse(context.Args[i + 1], out long count) || count is < 1 or > int.MaxValue)
        {
            return context.Refuse("ERR invalid number of fields");
        }

        First = i + 2;
        if (count * step > context.Args.Count - First)
        {
            return context.Refuse(TooFewFields);
        }

        End = First + ((int)count * step);
        i = End - 1;
        return true;
    }

    private bool TryReadOption(CommandContext context, ref int i, bool forSet)
    {
        if (forSet && (context.IsWord(i, "FNX"u8) || context.IsWord(i, "FXX"u8)))
        {
            bool isFirst = OfFields == HsetexExistenceCondition.Any;
            OfFields = context.IsWord(i, "FNX"u8) ? HsetexExistenceCondition.Absent : HsetexExistenceCondition.Present;
            return isFirst || context.Refuse("ERR Only one of FXX or FNX arguments can be specified");
        }

        if (forSet && (context.IsWord(i, "NX"u8) || context.IsWord(i, "XX"u8)))
        {
            bool isFirst = OfKey == HsetexExistenceCondition.Any;
            OfKey = context.IsWord(i, "NX"u8) ? HsetexExistenceCondition.Absent : HsetexExistenceCondition.Present;
            return isFirst || context.Refuse("ERR Only one of XX or NX arguments can be specified");
        }

        return TryReadExpiry(context, ref i, forSet);
    }

    private bool TryReadExpiry(CommandContext context, ref int i, bool forSet)
    {
        bool inSeconds = context.IsWord(i, "EX"u8) || context.IsWord(i, "EXAT"u8);
        bool absolute = context.IsWord(i, "EXAT"u8) || context.IsWord(i, "PXAT"u8);
        bool isTime = inSeconds || absolute || context.IsWord(i, "PX"u8);
        if (!isTime && !context.IsWord(i, forSet ? "KEEPTTL"u8 : "PERSIST"u8))
        {
            return context.Refuse(Unknown(context.Args[i]));
        }

        // Valkey lets a client repeat an option, and propagates the repetition. The last occurrence wins.
        if ((ExpireAtMs != Database.NoExpiry || KeepsExpiry || Persists) && !context.IsReplicated)
        {
            return context.Refuse($"ERR Only one of EX, PX, EXAT, PXAT or {(forSet ? "KEEPTTL" : "PERSIST")} arguments can be specified");
        }

        if (!isTime)
        {
            (KeepsExpiry, Persists) = (forSet, !forSet);
            return true;
        }

        if (++i == context.Args.Count)
        {
            return context.Refuse("ERR missing expire time");
        }

        bool isValid = FieldExpiryArgument.TryRead(context, i, inSeconds, absolute, out long expireAtMs);
        ExpireAtMs = expireAtMs;
        return isValid;
    }
}
