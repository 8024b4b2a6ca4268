using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Recognises read-only uses of commands that have the write flag only because of an option.</summary>
internal static class ReadOnlyCommandForms
{
    /// <summary>Whether a request certainly cannot write. An argument that merely looks like a write option counts as a write option.</summary>
    public static bool OnlyReads(CommandRow row, in RequestArguments request) => row.FullName switch
    {
        "sort" or "georadius" or "georadiusbymember" => !Has(request, "store"u8) && !Has(request, "storedist"u8),
        "bitfield" => !Has(request, "set"u8) && !Has(request, "incrby"u8),
        "getex" => request.Count == 2,
        "hgetex" => Ascii.EqualsIgnoreCase(request[2], "fields"u8),
        _ => false,
    };

    private static bool Has(in RequestArguments request, ReadOnlySpan<byte> option)
    {
        for (int i = 2; i < request.Count; i++)
        {
            if (Ascii.EqualsIgnoreCase(request[i], option))
            {
                return true;
            }
        }

        return false;
    }
}
