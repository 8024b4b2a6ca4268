using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Execution;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>ACL LOAD and ACL SAVE, which read and write the ACL file that defines the users.</summary>
internal static class AclFileCommands
{
    /// <summary>ACL LOAD: replaces the users with those in the file. Changes nothing if the file is invalid.</summary>
    public static void Load(CommandContext context)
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

        (string? error, string text) = context.Engine.DiskRequests.GetAclFile();
        if (error is not null)
        {
            context.Reply.Error($"ERR Error loading ACLs, opening file '{path}': {error}");
        }
        else if (context.Engine.ReplaceUsers(path, text, context.Session) is { } errors)
        {
            context.Reply.Error($"ERR {errors}");
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>ACL SAVE.</summary>
    public static void Save(CommandContext context)
    {
        string path = context.Settings.AclFile;
        if (!HasFile(context, path))
        {
            return;
        }

        string text = AclFile.Format(context.Engine.Access);
        if (context.Engine.Server.TryWriteAclFile(path, text))
        {
            context.Engine.DiskRequests.AclFileReplaced(text);
            context.Engine.ShardSettings.ForwardSave(context.Session, context.Row);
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

        context.Reply.Error(AclReplies.NoFile);
        return false;
    }
}
