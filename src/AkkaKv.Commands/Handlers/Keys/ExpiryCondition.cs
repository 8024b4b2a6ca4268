using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>EXPIRE's options, which set conditions for applying the new expiry.</summary>
[Flags]
public enum ExpiryConditions
{
    /// <summary>No condition: the new expiry is always applied.</summary>
    None = 0,

    /// <summary>NX: only if the key has no expiry.</summary>
    IfNone = 1,

    /// <summary>XX: only if the key has an expiry.</summary>
    IfAny = 2,

    /// <summary>GT: only if the new expiry is later than the current one. No expiry counts as infinitely late.</summary>
    IfLater = 4,

    /// <summary>LT: only if the new expiry is earlier than the current one.</summary>
    IfEarlier = 8,
}

/// <summary>Reads and applies <see cref="ExpiryConditions"/>.</summary>
public static class ExpiryCondition
{
    /// <summary>Parses an EXPIRE option (NX, XX, GT or LT). Returns <see cref="ExpiryConditions.None"/> for any other word.</summary>
    public static ExpiryConditions Of(ReadOnlySpan<byte> word) =>
        Ascii.EqualsIgnoreCase(word, "NX"u8) ? ExpiryConditions.IfNone
        : Ascii.EqualsIgnoreCase(word, "XX"u8) ? ExpiryConditions.IfAny
        : Ascii.EqualsIgnoreCase(word, "GT"u8) ? ExpiryConditions.IfLater
        : Ascii.EqualsIgnoreCase(word, "LT"u8) ? ExpiryConditions.IfEarlier
        : ExpiryConditions.None;

    /// <summary>Parses EXPIRE's options (NX, XX, GT, LT), starting at argument <paramref name="first"/>.</summary>
    /// <returns>Null if the EXPIRE options are valid; otherwise the full text of the error reply.</returns>
    public static string? Parse(in RequestArguments arguments, int first, out ExpiryConditions conditions)
    {
        conditions = ExpiryConditions.None;
        for (int i = first; i < arguments.Count; i++)
        {
            ReadOnlySpan<byte> word = arguments[i];
            ExpiryConditions condition = Of(word);
            if (condition == ExpiryConditions.None)
            {
                // As in Redis, the error message shows the unsupported option only up to its first zero byte.
                return "ERR Unsupported option " + Encoding.Latin1.GetString(CString.Of(word));
            }

            conditions |= condition;
        }

        if ((conditions & ExpiryConditions.IfNone) != 0 && conditions != ExpiryConditions.IfNone)
        {
            return "ERR NX and XX, GT or LT options at the same time are not compatible";
        }

        const ExpiryConditions Both = ExpiryConditions.IfLater | ExpiryConditions.IfEarlier;
        return (conditions & Both) == Both ? "ERR GT and LT options at the same time are not compatible" : null;
    }

    /// <summary>
    /// Whether the EXPIRE options allow changing a key's expiry from <paramref name="present"/> (-1: no expiry) to <paramref name="wanted"/>.
    /// </summary>
    public static bool Allows(this ExpiryConditions conditions, long present, long wanted)
    {
        bool has = present != -1;
        return !((conditions & ExpiryConditions.IfNone) != 0 && has)
            && !((conditions & ExpiryConditions.IfAny) != 0 && !has)
            && !((conditions & ExpiryConditions.IfLater) != 0 && (!has || wanted <= present))
            && !((conditions & ExpiryConditions.IfEarlier) != 0 && has && wanted >= present);
    }
}
