using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>COMMAND and its subcommands on a data node. <see cref="CommandIntrospectionReplies"/> writes the replies.</summary>
internal static class CommandIntrospectionCommands
{
    public static void All(CommandContext context) => CommandIntrospectionReplies.All(TableOf(context), context.Reply, context.Settings.RedisVersion);

    public static void Count(CommandContext context) => CommandIntrospectionReplies.Count(context.Session.Commands, context.Reply);

    public static void Info(CommandContext context) =>
        CommandIntrospectionReplies.Info(TableOf(context), context.Args, context.Reply, context.Settings.RedisVersion);

    public static void Docs(CommandContext context) => CommandIntrospectionReplies.Docs(context.Session.Commands, context.Args, context.Reply);

    public static void List(CommandContext context) =>
        CommandIntrospectionReplies.List(TableOf(context), context.Args, context.Reply, context.Settings.RedisVersion);

    public static void GetKeys(CommandContext context)
    {
        if (!RefusesBareName(context))
        {
            CommandIntrospectionReplies.GetKeys(context.Session.Commands, context.Args, context.Reply, context.Settings.RedisVersion);
        }
    }

    public static void GetKeysAndFlags(CommandContext context)
    {
        if (!RefusesBareName(context))
        {
            CommandIntrospectionReplies.GetKeysAndFlags(context.Session.Commands, context.Args, context.Reply, context.Settings.RedisVersion);
        }
    }

    private static CommandTable TableOf(CommandContext context) => context.Session.Commands.WithCategories(context.Settings.Get(Setting.HasRedisAclCategories));

    /// <summary>
    /// When emulating Redis 7.0, answers COMMAND GETKEYS or GETKEYSANDFLAGS with an arity error if the command in question has no arguments. Returns whether it
    /// did.
    /// </summary>
    private static bool RefusesBareName(CommandContext context)
    {
        bool refuses = context.Args.Count == 3 && !context.Settings.RepliesAsRedis8;
        if (refuses)
        {
            context.WrongArgumentCount();
        }

        return refuses;
    }
}
