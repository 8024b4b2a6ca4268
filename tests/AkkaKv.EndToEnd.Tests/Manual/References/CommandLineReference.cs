using System.CommandLine;
using AkkaKv.Server.Cli;
using AkkaKv.Server.CommandLine;
using static AkkaKv.EndToEnd.Tests.Manual.References.GeneratedPage;

namespace AkkaKv.EndToEnd.Tests.Manual.References;

/// <summary>Writes the reference of the command line from the parser's definitions.</summary>
internal static class CommandLineReference
{
    public static string Write()
    {
        var page = new GeneratedPage("The command line", "the definitions of the commands");
        page.Paragraph("""
            Without a command, `akkakv` runs `akkakv local`. `akkakv redis-server` and `akkakv redis-sentinel` take
            [the arguments of Redis's programs](../guides/from-redis.md#the-same-command-line).
            [Addresses and logins](cli.md#addresses-and-logins) have the same form in all commands, and the options of a command apply to its subcommands too.
            """);
        foreach (Command command in CommandTree.Create(CommandTree.CreateJobs()).Subcommands)
        {
            Add(page, command, "akkakv");
        }

        return page.ToString();
    }

    private static void Add(GeneratedPage page, Command command, string parent)
    {
        string name = $"{parent} {command.Name}";
        page.Heading(name);
        page.Paragraph(Plain(command.Description ?? ""));
        if (command.Name == CliCommand.Name)
        {
            page.Verbatim(CliOptions.Usage);
        }

        page.Table(
            ["argument", "default", "meaning"],
            command.Arguments.Select(Describe).Concat(command.Options.Where(option => !option.Hidden).Select(Describe)));
        foreach (Command subcommand in command.Subcommands)
        {
            Add(page, subcommand, name);
        }
    }

    private static string[] Describe(Argument argument) =>
    [
        Code(argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "…" : "")),
        argument.HasDefaultValue ? Code($"{argument.GetDefaultValue()}") : "",
        Plain(argument.Description ?? ""),
    ];

    private static string[] Describe(Option option)
    {
        bool isSwitch = option.ValueType == typeof(bool);
        return
        [
            Code(isSwitch ? option.Name : $"{option.Name} <{option.HelpName ?? option.Name.TrimStart('-')}>"),
            option.Required ? "required" : option.HasDefaultValue && !isSwitch ? Code($"{option.GetDefaultValue()}") : "",
            Plain(option.Description ?? ""),
        ];
    }
}
