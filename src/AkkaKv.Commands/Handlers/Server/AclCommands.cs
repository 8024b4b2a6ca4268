using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The ACL subcommands that show, create, change and remove users. <see cref="AclReplies"/> writes the replies.</summary>
internal sealed class AclCommands(
    IServerControl server, AccessControl access, SessionAccessControl logins, ShardSettings shardSettings, ShardWideUsersAndConfig beforeCatalog,
    CatalogValues catalog)
{
    /// <summary>ACL WHOAMI.</summary>
    public static void WhoAmI(CommandContext context) => context.Reply.Bulk(AclByteStringConverter.Bytes(context.Session.User));

    /// <summary>ACL USERS.</summary>
    public void Users(CommandContext context) => AclReplies.Names(access, context.Reply);

    /// <summary>ACL LIST.</summary>
    public void List(CommandContext context) => AclReplies.List(access, context.Reply);

    /// <summary>ACL GETUSER name: null if there is none.</summary>
    public void GetUser(CommandContext context) => AclReplies.User(access, context.Args, context.Reply);

    /// <summary>ACL SETUSER name [rule…]. Closes connections that are subscribed to channels which the user may no longer access.</summary>
    public void SetUser(CommandContext context)
    {
        if (context.Session.IsRouted && !context.IsInTransaction && catalog.WouldRevive(context.Args))
        {
            context.Reply.Error("ERR This user was deleted at a data node, but is still in the cluster's catalog. Begin with the rule 'reset'"u8);
            return;
        }

        string name = AclByteStringConverter.Of(context.Args[2]);
        string? passwordsBefore = access.Find(name)?.PasswordSummary;
        bool keepsPasswords = beforeCatalog.Labels.KeepsPassword(context.Session, ConfiguredPasswords.SubjectOf(name));
        AclUser? before = context.Session.IsRouted ? catalog.FindBase(context.Args) : access.Find(name);
        if (AclReplies.SetUser(access, before, context.Args, context.Reply, keepsPasswords) is { } user)
        {
            shardSettings.Changed(context.Session, user, hasNewPasswords: user.PasswordSummary != passwordsBefore);
            logins.CloseRefusedListeners(user);
        }
    }

    /// <summary>ACL DELUSER name…: the number of users removed. Closes their connections.</summary>
    public void DeleteUser(CommandContext context)
    {
        beforeCatalog.Labels.Read(context.Session, context.Args[2]);
        foreach (AclUser user in AclReplies.DeleteUsers(access, context.Args, context.Reply))
        {
            shardSettings.Removed(context.Session, user);
            logins.CloseSessionsOf(user, context.Session);
        }
    }

    /// <summary>ACL LOG [count | RESET].</summary>
    public void Log(CommandContext context) => AclLogCommand.Run(access, context.Args, context.NowMs, context.Reply);

    /// <summary>ACL CAT [category].</summary>
    public void Categories(CommandContext context) =>
        AclReplies.Categories(access, access.Table, context.Args, context.Reply);

    /// <summary>ACL GENPASS [bits]: cryptographically random hexadecimal digits.</summary>
    public void GeneratePassword(CommandContext context) =>
        AclReplies.NewPassword(context.Args, context.Reply, random => server.FillRandom(random));

    /// <summary>ACL DRYRUN user command [argument…]: OK, or the reason for the refusal.</summary>
    public void DryRun(CommandContext context) =>
        AclReplies.DryRun(access, context.Session.Commands, context.Args, context.Database.Index, context.Reply);
}
