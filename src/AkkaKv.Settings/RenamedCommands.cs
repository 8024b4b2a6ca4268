using AkkaKv.Definitions.Table;

namespace AkkaKv.Settings;

/// <summary>
/// Redis's <c>rename-command</c> as a list of <c>COMMAND=NAME</c>; an empty name disables the command. As in redis.conf, items apply in order, so two commands
/// can swap names.
/// </summary>
internal static class RenamedCommands
{
    /// <summary>
    /// Returns the command table with the configured renames applied. Error messages omit the new command names, because they may be secrets.
    /// </summary>
    public static CommandTable Read(SettingsReader reader, string path)
    {
        var commands = CommandTable.Default;
        var number = 0;
        foreach (var item in reader.List(path))
        {
            number++;
            var separator = item.IndexOf('=');
            if (separator <= 0)
            {
                reader.Report(path, $"expected a list of COMMAND=NAME, or COMMAND= to take the command away; item {number} is neither");
                continue;
            }
            var name = item[(separator + 1)..];
            if (commands.Find(System.Text.Encoding.UTF8.GetBytes(item[..separator])) is not { } row)
            {
                reader.Report(path, $"item {number} renames a command that does not exist");
            }
            else if (FindProblem(commands, row, name) is { } problem)
            {
                reader.Report(path, $"the new name of '{row.Name}' {problem}");
            }
            else
            {
                commands = commands.Renamed(row, name);
            }
        }
        return commands;
    }

    private static string? FindProblem(CommandTable commands, CommandRow row, string name)
    {
        if (!System.Text.Ascii.IsValid(name))
        {
            return "has non-ASCII characters";
        }

        var taken = commands.Find(System.Text.Encoding.ASCII.GetBytes(name));
        if (taken is not null && taken != row)
        {
            return "is the name of another command";
        }

        return NodeHandshakeCommands.IsReserved(name) && !row.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
            ? "is reserved, because other nodes still call another command by it"
            : null;
    }
}
