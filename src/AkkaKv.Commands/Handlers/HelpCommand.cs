using System.Text;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers;

/// <summary>The HELP subcommand of every container command. It lists the subcommands' syntax and summaries from the command table.</summary>
internal static class HelpCommand
{
    public static void Run(CommandContext context) => Write(context.Row.Parent!, CommonErrorReplies.Container(context.Args), context.Reply);

    /// <summary>Writes the HELP reply that lists a container command's subcommands.</summary>
    /// <param name="container">The container command whose subcommands are listed.</param>
    /// <param name="name">The command's name on this server.</param>
    /// <param name="reply">The writer that receives the help text.</param>
    public static void Write(CommandRow container, string name, ReplyWriter reply)
    {
        CommandRow[] served = [.. container.Subcommands.Where(row => row.Handler is not null)];
        reply.Array(1 + (2 * served.Length));
        reply.SimpleString(Encoding.ASCII.GetBytes($"{name} <subcommand> [<argument> ...], where the subcommand is one of these:"));
        foreach (CommandRow row in served)
        {
            IEnumerable<string> usage = row.Arguments.Select(argument => argument.Usage).Prepend(row.Name.ToUpperInvariant());
            reply.SimpleString(Encoding.ASCII.GetBytes(string.Join(' ', usage)));
            reply.SimpleString(Encoding.ASCII.GetBytes($"    {row.Summary}"));
        }
    }
}
