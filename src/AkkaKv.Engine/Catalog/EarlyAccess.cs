using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Catalog;

/// <summary>
/// Takes back what a user has got from a node that had missed its revocation: its connections, and its changes of the node's users and settings.
/// </summary>
/// <remarks>
/// The node cannot refuse such changes, because until a sentinel answers it does not know whether it has lost its disk or is being set up for a new cluster.
/// </remarks>
internal sealed class EarlyAccess(AccessControl access, SessionRegistry sessions, ShardScope scope, ClientSessionCloser closer, CatalogStatus catalogStatus)
{
    /// <summary>Who has last changed each value, while the node may have missed a change of the catalog.</summary>
    private readonly SortedDictionary<CatalogKey, string> _authors = [];

    private bool IsEarly => catalogStatus.IsUnchecked || scope.Cluster is { AwaitsUsers: true };

    /// <summary>Records that a client has changed a value on this node alone.</summary>
    public void Record(ClientSession by, CatalogKey key)
    {
        _authors.Remove(key);
        if (IsEarly)
        {
            _authors[key] = by.User;
        }
    }

    /// <summary>Called before an entry of the catalog changes a user, with null for a deletion.</summary>
    public void BeforeChange(CatalogKey key, AclUser user, AclUser? changed)
    {
        if (!IsEarly)
        {
            _authors.Clear();
            return;
        }

        if (key.Kind == CatalogKind.Passwords ? !access.Files.Has(user.Name) : changed is { IsEnabled: false })
        {
            // Routers vouch for the logins of their clients.
            foreach (ClientSession session in sessions.All
                .Where(one => one is { Kind: SessionKind.Normal, Import: null, Router: null, IsSentinel: false, IsAuthenticated: true }
                    && one.Account == user).ToList())
            {
                closer.AbortWithoutReconnect(session, "it logged in before this node knew the cluster's users");
            }
        }

        foreach (CatalogKey made in IsRevoked(user, changed) ? _authors.Keys.Where(made => _authors[made] == user.Name).ToList() : [])
        {
            _authors.Remove(made);
            catalogStatus.Host!.Undo(made, user.Name);
        }
    }

    private static bool MayRun(AclUser user, CommandRow row) => user.Selectors.Prepend(user.Root).Any(selector => selector.Commands.Contains(row));

    private bool IsRevoked(AclUser user, AclUser? changed) => changed is not { IsEnabled: true }
        || (!changed.NeedsNoPassword && !access.Files.Has(user.Name)
            && (user.NeedsNoPassword || user.PasswordHashes.Except(changed.PasswordHashes).Any()))
        || ShardSettings.Rows.Any(row => MayRun(user, row) && !MayRun(changed, row));
}
