namespace AkkaKv.Commands.Handlers.Information;

/// <summary>COMMAND and its subcommands on a data node. What they answer is in <see cref="CommandReplies"/>.</summary>
internal static class CommandCommands
{
    public static void All(CommandContext context) => CommandReplies.All(context.Session.Commands, context.Reply, context.Settings.RedisVersion);

    public static void Count(CommandContext context) => CommandReplies.Count(context.Session.Commands, context.Reply);

    public static void Info(CommandContext context) => CommandReplies.Info(context.Session.Commands, context.Args, context.Reply, context.Settings.RedisVersion);

    public static void Docs(CommandContext context) => CommandReplies.Docs(context.Session.Commands, context.Args, context.Reply);

    public static void List(CommandContext context) => CommandReplies.List(context.Session.Commands, context.Args, context.Reply, context.Settings.RedisVersion);

    public static void GetKeys(CommandContext context)
    {
        if (!RefusesBareName(context))
        {
            CommandReplies.GetKeys(context.Session.Commands, context.Args, context.Reply);
        }
    }

    public static void GetKeysAndFlags(CommandContext context)
    {
        if (!RefusesBareName(context))
        {
            CommandReplies.GetKeysAndFlags(context.Session.Commands, context.Args, context.Reply);
        }
    }

    /// <summary>A command without arguments has no keys. Redis 7.0 refuses the question by its arity, and later versions with other errors.</summary>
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
