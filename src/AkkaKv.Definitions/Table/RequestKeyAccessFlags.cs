using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Determines how a request accesses its keys (read, update or delete), for commands where that depends on their options.</summary>
internal static class RequestKeyAccessFlags
{
    /// <summary>
    /// Returns a key specification's access flags for one request. SET reads its key only with the GET option, and BITFIELD writes only with SET or INCRBY.
    /// </summary>
    public static string For(CommandRow row, KeySpec spec, in RequestArguments request) => row.FullName switch
    {
        "set" => HasWord(request, 3, "GET"u8) ? "RW access update"
            : SetAndGetExOptions.TryParseSet(request, out SetAndGetExOptions options) && options.ComparedArgument != 0 ? "RW update" : "OW update",
        "delex" => request.Count > 2 ? "RW delete" : "RM delete",
        "bitfield" => IsReadOnlyBitfield(request) ? "RO access" : "RW access update",
        _ => spec.Flags,
    };

    /// <summary>Whether BITFIELD has only read operations. An unrecognised operation counts as a write.</summary>
    private static bool IsReadOnlyBitfield(in RequestArguments request)
    {
        for (int i = 2; i < request.Count; i++)
        {
            int behind = request.Count - i - 1;
            if (Ascii.EqualsIgnoreCase(request[i], "GET"u8) && behind >= 2)
            {
                i += 2;
            }
            else if (Ascii.EqualsIgnoreCase(request[i], "OVERFLOW"u8) && behind >= 1)
            {
                i++;
            }
            else
            {
                return false;
            }
        }

        return true;
    }

    private static bool HasWord(in RequestArguments request, int from, ReadOnlySpan<byte> word)
    {
        for (int i = from; i < request.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], word))
            {
                return true;
            }
        }

        return false;
    }
}
