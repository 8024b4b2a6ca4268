using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Table;

/// <summary>Command lookup, arity checks, COMMAND and HELP for a port that executes its own commands, such as a sentinel's.</summary>
public static class LocalCommandLookup
{
    /// <summary>Finds the command row for a request. Returns null, with the error that a data node would give, if the request is invalid.</summary>
    /// <param name="table">The table of the commands that the listening port accepts.</param>
    /// <param name="request">The request, whose top-level command must be in the table.</param>
    /// <param name="error">Receives the error reply if the request is invalid.</param>
    public static CommandRow? Find(CommandTable table, in RequestArguments request, out string error)
    {
        CommandRow? row = table.FindForCall(request);
        error = row is null ? $"ERR unknown subcommand '{CommonErrorReplies.Shown(request[1])}'. Try {table.Find(request[0])?.Name.ToUpperInvariant()} HELP."
            : row.AcceptsCount(request.Count) ? ""
            : $"ERR wrong number of arguments for '{row.FullName}' command";
        return error.Length == 0 ? row : null;
    }

    /// <summary>Replies to a HELP subcommand with the descriptions of its parent command's subcommands.</summary>
    public static void Help(CommandRow help, ReplyWriter reply) =>
        CommandDescription.WriteHelp(help.Parent ?? help, (help.Parent ?? help).Name.ToUpperInvariant(), reply);

    /// <summary>Runs COMMAND or one of its subcommands.</summary>
    /// <param name="table">The table of the commands that the listening port accepts.</param>
    /// <param name="row">The command table entry of COMMAND, or of the requested subcommand.</param>
    /// <param name="request">The COMMAND request with its arguments.</param>
    /// <param name="reply">The writer for the reply to COMMAND.</param>
    public static void Describe(CommandTable table, CommandRow row, in RequestArguments request, ReplyWriter reply)
    {
        switch (row.FullName)
        {
            case "command":
                CommandIntrospectionReplies.All(table, reply);
                break;
            case "command|count":
                CommandIntrospectionReplies.Count(table, reply);
                break;
            case "command|info":
                CommandIntrospectionReplies.Info(table, request, reply);
                break;
            case "command|docs":
                CommandIntrospectionReplies.Docs(table, request, reply);
                break;
            case "command|list":
                CommandIntrospectionReplies.List(table, request, reply);
                break;
            case "command|getkeys":
                CommandIntrospectionReplies.GetKeys(table, request, reply);
                break;
            case "command|getkeysandflags":
                CommandIntrospectionReplies.GetKeysAndFlags(table, request, reply);
                break;
            case "command|help":
                Help(row, reply);
                break;
            default:
                throw new ArgumentException($"{row.FullName} is no part of COMMAND", nameof(row));
        }
    }
}
