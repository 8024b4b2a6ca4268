using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Access;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The ACL subcommands that show, create, change and remove users. <see cref="AclReplies"/> writes the replies.</summary>
internal static class AclCommands
{
    /// <summary>ACL WHOAMI.</summary>
    public static void WhoAmI(CommandContext context) => context.Reply.Bulk(AclByteStringConverter.Bytes(context.Session.User));

    /// <summary>ACL USERS.</summary>
    public static void Users(CommandContext context) => AclReplies.Names(context.Engine.Access, context.Reply);

    /// <summary>ACL LIST.</summary>
    public static void List(CommandContext context) => AclReplies.List(context.Engine.Access, context.Reply);

    /// <summary>ACL GETUSER name: null if there is none.</summary>
    public static void GetUser(CommandContext context) => AclReplies.User(context.Engine.Access, context.Args, context.Reply);

    /// <summary>ACL SETUSER name [rule…]. Closes connections that are subscribed to channels which the user may no longer access.</summary>
    public static void SetUser(CommandContext context)
    {
        string name = AclByteStringConverter.Of(context.Args[2]);
        string? markBefore = context.Engine.Access.Find(name) is { } known ? PasswordFingerprint.Of(known) : null;
        bool keepsPasswords = context.Engine.BeforeCatalog.Labels.KeepsPassword(context.Session, ConfiguredPasswords.SubjectOf(name));
        if (AclReplies.SetUser(context.Engine.Access, context.Args, context.Reply, keepsPasswords) is { } user)
        {
            context.Engine.ShardSettings.Changed(context.Session, user, hasNewPasswords: PasswordFingerprint.Of(user) != markBefore);
            context.Engine.CloseRefusedListeners(user);
        }
    }

    /// <summary>ACL DELUSER name…: the number of users removed. Closes their connections.</summary>
    public static void DeleteUser(CommandContext context)
    {
        context.Engine.BeforeCatalog.Labels.Read(context.Session, context.Args[2]);
        foreach (AclUser user in AclReplies.DeleteUsers(context.Engine.Access, context.Args, context.Reply))
        {
            context.Engine.ShardSettings.Removed(context.Session, user);
            context.Engine.CloseSessionsOf(user, context.Session);
        }
    }

    /// <summary>ACL CAT [category].</summary>
    public static void Categories(CommandContext context) =>
        AclReplies.Categories(context.Engine.Access, context.Engine.Access.Table, context.Args, context.Reply);

    /// <summary>ACL GENPASS [bits]: cryptographically random hexadecimal digits.</summary>
    public static void GeneratePassword(CommandContext context) =>
        AclReplies.NewPassword(context.Args, context.Reply, random => context.Engine.Server.FillRandom(random));

    /// <summary>ACL DRYRUN user command [argument…]: OK, or the reason for the refusal.</summary>
    public static void DryRun(CommandContext context) =>
        AclReplies.DryRun(context.Engine.Access, context.Session.Commands, context.Args, context.Database.Index, context.Reply);
}
