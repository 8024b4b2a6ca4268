using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Scripts;

/// <summary>Finds the databases that a command uses.</summary>
internal static class CommandDatabases
{
    /// <summary>The databases that a command uses: the selected one, and those that MOVE or COPY names.</summary>
    public static List<int> Of(CommandRow row, in RequestArguments request, int selected, int databaseCount)
    {
        List<int> databases = [selected];
        for (int i = 2; i < request.Count && row.Name is "move" or "copy"; i++)
        {
            if ((row.Name == "move" || (i > 3 && Ascii.EqualsIgnoreCase(request[i - 1], "DB"u8)))
                && DecimalNumber.TryParse(request[i], out long other) && other >= 0 && other < databaseCount)
            {
                databases.Add((int)other);
            }
        }

        return databases;
    }
}
