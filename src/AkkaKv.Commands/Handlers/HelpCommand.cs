using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Commands.Handlers;

/// <summary>The HELP subcommand of every container command. It lists the subcommands' syntax and summaries from the command table.</summary>
internal static class HelpCommand
{
    public static void Run(CommandContext context) =>
        CommandDescription.WriteHelp(context.Row.Parent!, CommonErrorReplies.Container(context.Args), context.Reply);
}
