using AkkaKv.Commands.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Strings;

/// <summary>The options of INCREX. Each may be given once, in any order.</summary>
internal struct IncrementRequest
{
    private bool _hasIncrement;

    /// <summary>Whether INCREX has BYFLOAT.</summary>
    public bool IsFloat { get; private set; }

    /// <summary>The integer increment from BYINT; 1 by default.</summary>
    public long Increment { get; private set; }

    /// <summary>The floating-point increment from BYFLOAT.</summary>
    public ExtendedFloat FloatIncrement { get; private set; }

    /// <summary>
    /// The argument index of INCREX's LBOUND value; 0 if there is none. Whether the bound is an integer or a float is known only after all options are parsed.
    /// </summary>
    public int LowerArgument { get; private set; }

    /// <summary>The argument index of INCREX's UBOUND value; 0 if there is none.</summary>
    public int UpperArgument { get; private set; }

    /// <summary>Whether INCREX has the SATURATE option, which clamps an out-of-range result to the nearest bound.</summary>
    public bool Saturates { get; private set; }

    /// <summary>Whether INCREX has the ENX option, with which a key that already has an expiry keeps it.</summary>
    public bool KeepsOldExpiry { get; private set; }

    /// <summary>INCREX's expiry option: an expiry time, PERSIST, or none.</summary>
    public SetAndGetExOptions Expiry { get; private set; }

    /// <summary>Parses INCREX's options. On failure, writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, out IncrementRequest request)
    {
        request = new IncrementRequest { Increment = 1 };
        for (int i = 2; i < context.Args.Count; i++)
        {
            if (request.TryReadFlag(context, i))
            {
                continue;
            }

            ReadOnlySpan<byte> error = i + 1 < context.Args.Count ? request.ReadPair(context, i++) : CommonErrorReplies.Syntax;
            if (!error.IsEmpty)
            {
                return context.Refuse(error);
            }
        }

        return true;
    }

    private bool TryReadFlag(CommandContext context, int i)
    {
        if (!Saturates && context.IsWord(i, "SATURATE"u8))
        {
            Saturates = true;
        }
        else if (!KeepsOldExpiry && !Expiry.Has(SetAndGetExFlags.Persist) && context.IsWord(i, "ENX"u8))
        {
            KeepsOldExpiry = true;
        }
        else if (!KeepsOldExpiry && Expiry.Flags == SetAndGetExFlags.None && context.IsWord(i, "PERSIST"u8))
        {
            Expiry = new SetAndGetExOptions(SetAndGetExFlags.Persist, 0);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Parses an INCREX option that takes a value, such as BYINT or LBOUND. Returns the error message, or an empty span on success.</summary>
    private ReadOnlySpan<byte> ReadPair(CommandContext context, int i)
    {
        if (!_hasIncrement && (context.IsWord(i, "BYINT"u8) || context.IsWord(i, "BYFLOAT"u8)))
        {
            (_hasIncrement, IsFloat) = (true, context.IsWord(i, "BYFLOAT"u8));
            return ReadIncrement(context.Args[i + 1]);
        }

        if (LowerArgument == 0 && context.IsWord(i, "LBOUND"u8))
        {
            LowerArgument = i + 1;
        }
        else if (UpperArgument == 0 && context.IsWord(i, "UBOUND"u8))
        {
            UpperArgument = i + 1;
        }
        else if (Expiry.Flags == SetAndGetExFlags.None && SetAndGetExOptions.TimeOf(context.Args[i]) is not SetAndGetExFlags.None and SetAndGetExFlags time)
        {
            Expiry = new SetAndGetExOptions(time, i + 1);
        }
        else
        {
            return CommonErrorReplies.Syntax;
        }

        return default;
    }

    private ReadOnlySpan<byte> ReadIncrement(ReadOnlySpan<byte> text)
    {
        if (!IsFloat)
        {
            bool isInteger = DecimalNumber.TryParse(text, out long increment);
            Increment = increment;
            return isInteger ? default : "ERR Increment is not an integer or out of range"u8;
        }

        if (!ExtendedFloatReader.TryParse(text, out ExtendedFloat number))
        {
            return "ERR Increment is not a valid float"u8;
        }

        FloatIncrement = number;
        return number.IsInfinite ? "ERR BYFLOAT increment cannot be Infinity"u8 : default;
    }
}
