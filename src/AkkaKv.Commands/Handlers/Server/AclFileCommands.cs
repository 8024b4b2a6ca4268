using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>ACL LOAD and ACL SAVE, which read and write the ACL file that defines the users.</summary>
internal sealed class AclFileCommands(
    IServerControl server, AccessControl access, CatalogValues values, ShardSettings shardSettings, RequestsAwaitingDisk diskRequests)
{
    /// <summary>ACL LOAD: replaces the users with those in the file. Changes nothing if the file is invalid.</summary>
    public void Load(CommandContext context)
    {
        string path = context.Settings.AclFile;
        if (!HasFile(context, path))
        {
            return;
        }

        if (ShardSettings.Refusal(context.Session, "aclfile") is { } refusal)
        {
            context.Reply.Error(refusal);
            return;
        }

        (string? error, string text) = diskRequests.GetAclFile();
        if (error is not null)
        {
            context.Reply.Error($"ERR Error loading ACLs, opening file '{path}': {error}");
        }
        else if (values.ReplaceUsers(path, text, context.Session) is { } errors)
        {
            context.Reply.Error($"ERR {errors}");
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>ACL SAVE.</summary>
    public void Save(CommandContext context)
    {
        string path = context.Settings.AclFile;
        if (!HasFile(context, path))
        {
            return;
        }

        string text = AclFile.Format(access);
        if (server.TryWriteAclFile(path, text))
        {
            diskRequests.AclFileReplaced(text);
            shardSettings.ForwardSave(context.Session, context.Row);
            context.Reply.Ok();
        }
        else
        {
            context.Reply.Error("ERR There was an error trying to save the ACLs. Please check the server logs for more information"u8);
        }
    }

    private static bool HasFile(CommandContext context, string path)
    {
        if (path.Length > 0)
        {
            return true;
        }

        return context.Refuse(AclReplies.NoFile);
    }
}
