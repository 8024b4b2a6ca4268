using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>
/// The settings and users that a backup gets with a checkpoint. They are in the reply that has the offset, because a transaction may change them together
/// with keys, and a restore must have both changes or neither.
/// </summary>
internal sealed class CheckpointCatalog(AccessControl access, ServerSettings settings, CatalogGate catalog, PendingCatalogWrites pending)
{
    private static readonly OwnedRequestArguments ListSettings = new("CHECKPOINT"u8.ToArray(), "SETTINGS"u8.ToArray());
    private static readonly OwnedRequestArguments ListUsers = new("ACL"u8.ToArray(), "LIST"u8.ToArray());

    /// <summary>Writes the replies to CHECKPOINT SETTINGS and ACL LIST. Each is an error if the client may not run that command.</summary>
    public void Write(ClientSession session)
    {
        session.Reply.Array(2);
        if (CheckPermission(session, ListSettings))
        {
            WriteSettings(session.Reply);
        }

        if (CheckPermission(session, ListUsers))
        {
            WriteUsers(session);
        }
    }

    /// <summary>Gives the catalog's values, not this node's, as pairs of name and value.</summary>
    public void WriteSettings(ReplyWriter reply)
    {
        List<string> words =
        [
            .. ConfigTable.All.Where(parameter => parameter.IsBackedUp)
                .SelectMany(IEnumerable<string> (parameter) => FindValue(parameter) is { } value ? [parameter.Name, value] : []),
        ];
        reply.Array(words.Count);
        words.ForEach(word => reply.Bulk(Encoding.UTF8.GetBytes(word)));
    }

    /// <summary>A backup asks ten times a second, so the users are null if the client already has them.</summary>
    private void WriteUsers(ClientSession session)
    {
        if (session.MarkedUsersVersion == access.Version)
        {
            session.Reply.NullArray();
            return;
        }

        session.MarkedUsersVersion = access.Version;
        AclReplies.List(access, session.Reply);
    }

    /// <summary>Writes an error and returns false if the client may not run the request.</summary>
    private bool CheckPermission(ClientSession session, OwnedRequestArguments request)
    {
        var command = access.Table.FindForCall(request.View)!;
        if (session.Account is { } user && access.Check(user, command, request.View, session.DatabaseIndex) is { IsAllowed: false } denial)
        {
            session.Reply.Error(denial.Error(command));
            return false;
        }

        return true;
    }

    private string? FindValue(ConfigParameter parameter)
    {
        CatalogKey key = CatalogValues.KeyOf(parameter);
        string? value = pending.FindOpen(key) is { } write ? write.Value : catalog.Host?.FindAgreed(key);

        // Protection belongs to the keys, so a backup has it even if it is configured, or there is no catalog.
        return value ?? (parameter == Setting.MaxMemoryProtected && settings.MaxMemoryProtected is { Count: > 0 } rules ? rules.ToString() : null);
    }
}
