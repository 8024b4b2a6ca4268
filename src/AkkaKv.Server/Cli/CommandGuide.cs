using AkkaKv.Definitions.Table;

namespace AkkaKv.Server.Cli;

/// <summary>What the prompt knows about a command or subcommand.</summary>
/// <param name="Name">The name in upper case, such as <c>CONFIG GET</c>.</param>
/// <param name="Usage">The name with its arguments.</param>
/// <param name="Summary">What the command does.</param>
/// <param name="Keywords">The words that may follow the name: its subcommands, or its options.</param>
internal sealed record CommandHelp(string Name, string Usage, string Summary, IReadOnlyList<string> Keywords);

/// <summary>Help, hints and completions from this program's own command table. They need no connection and no right to run COMMAND.</summary>
internal static class CommandGuide
{
    private const string Introduction = """
        Type a command, such as SET greeting "hello world". Double quotes allow \n, \xff and other escapes.
          help COMMAND    shows its arguments       Tab         completes a name or keyword
          N COMMAND       runs it N times           Up, Down    search the history for what you have typed
          clear           clears the screen         Ctrl-C      discards the line, or stops waiting
          quit, Ctrl-D    leaves
        """;

    private static readonly Dictionary<string, CommandHelp> ByName = CommandTable.Default.Rows
        .Concat(SentinelPortCommandTable.Value.Rows.Where(row => row.Group == CommandGroup.Sentinel))
        .SelectMany(row => row.Subcommands.Prepend(row))
        .Where(row => !row.IsInternal)
        .Select(Describe)
        .DistinctBy(help => help.Name)
        .ToDictionary(help => help.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Finds the subcommand, or else the command, with which the words begin; null if there is none.</summary>
    public static CommandHelp? Find(string[] words) =>
        ByName.GetValueOrDefault(string.Join(' ', words.Take(2))) ?? ByName.GetValueOrDefault(words.FirstOrDefault(""));

    /// <summary>The names or keywords that begin with <paramref name="prefix"/> and may follow the words <paramref name="before"/>, in upper case.</summary>
    public static string[] Complete(string[] before, string prefix)
    {
        var words = before is [var first, ..] && first.Equals("help", StringComparison.OrdinalIgnoreCase) ? before[1..] : before;
        var candidates = words.Length == 0 ? ByName.Keys.Where(name => !name.Contains(' ')) : Find(words)?.Keywords ?? [];
        return [.. candidates.Where(word => word.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)).Order(StringComparer.Ordinal)];
    }

    /// <summary>The answer to <c>help</c> followed by these words.</summary>
    public static string Explain(string[] words)
    {
        if (Find(words) is not { } help)
        {
            return words.Length == 0 ? Introduction : "There is no such command.";
        }

        var subcommands = help.Keywords.Select(keyword => ByName.GetValueOrDefault($"{help.Name} {keyword}")).OfType<CommandHelp>();
        return string.Join('\n', subcommands.Prepend(help).Select(entry => $"{entry.Usage}\n    {entry.Summary}"));
    }

    private static CommandHelp Describe(CommandRow row)
    {
        var name = row.FullName.Replace('|', ' ').ToUpperInvariant();
        if (row.HasSubcommands)
        {
            var subcommands = row.Subcommands.Where(subcommand => !subcommand.IsInternal).Select(subcommand => subcommand.Name.ToUpperInvariant());
            return new(name, $"{name} <subcommand>", row.Summary, [.. subcommands]);
        }

        var arguments = row.Arguments;
        var usage = row.Parent?.Name == "sentinel" && SentinelSubcommand.Find(row.Name)?.Syntax is { } syntax
            ? $"SENTINEL {syntax}"
            : string.Join(' ', arguments.Select(argument => argument.Usage).Prepend(name));
        return new(name, usage, row.Summary, [.. KeywordsOf(arguments).Distinct()]);
    }

    private static IEnumerable<string> KeywordsOf(IEnumerable<CommandArgument> arguments) =>
        arguments.SelectMany(argument => KeywordsOf(argument.Parts).Prepend(argument.Token ?? "")).Where(keyword => keyword.Length > 0);
}
