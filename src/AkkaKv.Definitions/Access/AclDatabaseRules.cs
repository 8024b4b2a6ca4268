using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>Valkey's ACL rules for databases: <c>alldbs</c>, <c>resetdbs</c> and <c>db=1,2</c>.</summary>
/// <remarks>
/// MOVE and COPY require permission for both the selected database and the destination database. Valkey 9.1 checks only the destination, which lets a user take
/// keys out of a forbidden database.
/// </remarks>
internal static class AclDatabaseRules
{
    public const string Prefix = "db=";

    /// <summary>Sets the allowed databases from a comma-separated list. Returns an error, or null.</summary>
    public static string? Set(AclSelector selector, string list)
    {
        SortedSet<int> databases = [];
        foreach (string word in list.Split(','))
        {
            if (!long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number))
            {
                return AclSelectorRuleParser.Syntax;
            }

            if (number is < 0 or > int.MaxValue)
            {
                return "The provided database ID is out of range";
            }

            databases.Add((int)number);
        }

        selector.Databases = [.. databases];
        return null;
    }

    /// <summary>Formats the ACL rule that allows exactly the given databases.</summary>
    public static string Describe(int[] databases) => databases.Length == 0 ? "resetdbs" : Prefix + string.Join(',', databases);

    /// <summary>
    /// Returns the index of the argument that names a forbidden database; 0 if the request uses a forbidden database without naming it; -1 if the request may
    /// run.
    /// </summary>
    /// <param name="allowed">The allowed databases, sorted.</param>
    /// <param name="row">The request's command.</param>
    /// <param name="request">The request to check.</param>
    /// <param name="selected">The database that the request would run in.</param>
    /// <param name="count">The number of databases on the server.</param>
    public static int FindForbidden(int[] allowed, CommandRow row, in RequestArguments request, int selected, int count)
    {
        switch (row.FullName)
        {
            case "select":
                return NamesForbidden(allowed, request[1], count) ? 1 : -1;
            case "swapdb":
                return NamesForbidden(allowed, request[1], count) ? 1 : NamesForbidden(allowed, request[2], count) ? 2 : -1;
            case "flushall" or "trimslots" or "cluster|flushslot" or "cluster|migrateslots" or "cluster|cancelslotmigrations" or "cluster|migration":
                return allowed.Length >= count && allowed[count - 1] == count - 1 ? -1 : 0;
            case "move" when NamesForbidden(allowed, request[2], count):
                return 2;
            case "copy":
                for (int i = 4; i < request.Count; i++)
                {
                    if (Ascii.EqualsIgnoreCase(request[i - 1], "DB"u8) && NamesForbidden(allowed, request[i], count))
                    {
                        return i;
                    }
                }

                break;
        }

        return UsesSelected(row) && Array.BinarySearch(allowed, selected) < 0 ? 0 : -1;
    }

    /// <summary>Parses a database number; false unless that database exists.</summary>
    public static bool TryRead(ReadOnlySpan<byte> word, int count, out int database)
    {
        bool exists = DecimalNumber.TryParse(word, out long number) && number >= 0 && number < count;
        database = exists ? (int)number : 0;
        return exists;
    }

    /// <summary>An argument that is not a valid database number passes the ACL check; the command itself rejects it.</summary>
    private static bool NamesForbidden(int[] allowed, ReadOnlySpan<byte> word, int count) =>
        TryRead(word, count, out int database) && Array.BinarySearch(allowed, database) < 0;

    private static bool UsesSelected(CommandRow row) =>
        (row.AllCategories & (AclCategories.Keyspace | AclCategories.Read | AclCategories.Write)) != 0
        || (row.Keys.Count > 0 && !row.Has(CommandFlags.PubSub))
        || row.FullName is "cluster|getkeysinslot" or "cluster|countkeysinslot" or "clusterscan";
}
