using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions;

/// <summary>Reads the options of FT.DROPINDEX, and of the older FT.DROP, which deletes the documents by default.</summary>
/// <remarks>
/// The catalog never deletes a key. So a router first checks the index (<see cref="CheckOption"/>), then has each shard delete its documents
/// (<see cref="DeleteOption"/>), and at last drops the index (<see cref="DropOption"/>). These requests keep the client's command name, and so need the same
/// permissions.
/// </remarks>
public static class IndexDropRequest
{
    /// <summary>
    /// Writes the index to the catalog unchanged, which fails if it could not be dropped either. The reply is a fingerprint, a space and the index's own
    /// name. The later steps append the fingerprint to their option, because the name or alias may stand for another index by then.
    /// </summary>
    public const string CheckOption = "@@check";

    /// <summary>Deletes one shard's documents, and replies with their number.</summary>
    public const string DeleteOption = "@@delete";

    /// <summary>Drops the index without its documents.</summary>
    public const string DropOption = "@@drop";

    /// <summary>Whether a request deletes the documents of an index; null if its option is unknown. False for any other command.</summary>
    public static bool? DeletesDocuments(CommandRow row, in RequestArguments request)
    {
        bool isOlder = row.Name == "ft.drop";
        if (!isOlder && row.Name != "ft.dropindex")
        {
            return false;
        }

        // Some clients send an empty argument when they mean to omit the option.
        return request.Count == 2 || (request.Count == 3 && request[2].IsEmpty) ? isOlder
            : request.Count == 3 && Ascii.EqualsIgnoreCase(request[2], isOlder ? "KEEPDOCS"u8 : "DD"u8) ? !isOlder
            : null;
    }

    /// <summary>Whether a request is the given step of a router's.</summary>
    public static bool IsStep(CommandRow row, in RequestArguments request, string option) =>
        row.Name is "ft.drop" or "ft.dropindex" && request.Count == 3 && request[2].StartsWith(Encoding.ASCII.GetBytes(option));
}
