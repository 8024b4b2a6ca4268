using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions;

/// <summary>Reads the options of FT.DROPINDEX, and of the older FT.DROP, which deletes the documents by default.</summary>
/// <remarks>
/// The catalog never deletes a key. So a router first checks the index (<see cref="CheckOption"/>), then has each shard delete its documents, with
/// <c>FT.DROPINDEX index @@shard</c>, and at last drops the index without them. These requests keep the client's command name, and so need the same
/// permissions.
/// </remarks>
public static class IndexDropRequest
{
    /// <summary>
    /// Writes the index to the catalog unchanged, which fails if it could not be dropped either. The reply is the index's own name, because an alias may
    /// change before the last step.
    /// </summary>
    public const string CheckOption = "@@check";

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

    /// <summary>The option with which a command keeps the documents.</summary>
    public static string OptionToKeepDocuments(CommandRow row) => row.Name == "ft.drop" ? "KEEPDOCS" : "";

    /// <summary>Whether a request asks for the documents of one shard alone.</summary>
    public static bool IsForDocuments(CommandRow row, in RequestArguments request) => HasOption(row, request, ShardQueryProtocol.Marker);

    /// <summary>Whether a request has the <see cref="CheckOption"/>.</summary>
    public static bool IsCheck(CommandRow row, in RequestArguments request) => HasOption(row, request, CheckOption);

    private static bool HasOption(CommandRow row, in RequestArguments request, string option) =>
        row.Name is "ft.drop" or "ft.dropindex" && request.Count == 3 && Ascii.Equals(request[2], option);
}
