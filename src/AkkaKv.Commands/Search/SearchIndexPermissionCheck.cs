using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Commands.Search;

/// <summary>
/// Checks ACL permissions for search indexes. Search commands name no keys, so a user may use an index only with permission for every key that the index could
/// contain.
/// </summary>
internal static class SearchIndexPermissionCheck
{
    /// <summary>Throws unless one selector of the session's user allows the command, database 0, and all keys with the index's prefixes.</summary>
    public static void Require(ClientSession session, CommandRow row, IndexDefinition index, KeyPermissions needed)
    {
        if (session.Account is not { HasAllPermissions: false } user || session.Kind == SessionKind.Master)
        {
            return;
        }

        if (!user.Selectors.Prepend(user.Root).Any(selector => Allows(selector, row, index, needed)))
        {
            throw new SearchException(needed == KeyPermissions.Write && row.Name == "ft.create"
                ? "NOPERM A TEMPORARY index deletes its documents, and the user may not write their keys"
                : "NOPERM User does not have the required permissions to query the index");
        }
    }

    private static bool Allows(AclSelector selector, CommandRow row, IndexDefinition index, KeyPermissions needed) =>
        (selector.Commands.Contains(row) || selector.Commands.FirstArguments(row).Count > 0)
        && (selector.Databases?.Contains(0) ?? true)
        && (selector.AllKeys || index.Prefixes.All(prefix => selector.Keys.Exists(keys => keys.Permissions.HasFlag(needed) && Covers(keys.Pattern, prefix))));

    /// <summary>Whether an ACL key pattern matches every key with the given prefix: the pattern ends in a wildcard and matches the prefix.</summary>
    private static bool Covers(byte[] pattern, string prefix) =>
        pattern is [.., (byte)'*']
        && GlobPattern.IsMatch(pattern, Encoding.Latin1.GetBytes(prefix))
        && EndsInWildcard(pattern);

    /// <summary>Whether a pattern ends in a star that is neither escaped nor in brackets.</summary>
    private static bool EndsInWildcard(byte[] pattern)
    {
        bool isInSet = false;
        int position = 0;
        for (; position < pattern.Length - 1; position++)
        {
            switch (pattern[position])
            {
                case (byte)'\\':
                    position++;
                    break;
                case (byte)'[' or (byte)']':
                    isInSet = pattern[position] == '[';
                    break;
            }
        }

        return position == pattern.Length - 1 && !isInSet;
    }
}
