using AkkaKv.Network.Tls;

namespace AkkaKv.Settings;

/// <summary>
/// Finds passwords that are probably missing from the configuration. These are warnings rather than errors, because a process cannot see the other nodes'
/// configurations.
/// </summary>
public static class PasswordWarnings
{
    private const string ExampleSecret = "only-for-trying-out";

    /// <summary>One warning for each password that is probably missing.</summary>
    public static IEnumerable<string> Of(NodeSettings settings)
    {
        if (settings.Cluster.Enabled && settings.Cluster.Secret.Value.Accepted.Contains(ExampleSecret))
        {
            yield return "akkakv.cluster.secret: the published secret of the examples is accepted, so anybody who reaches the cluster port can join. "
                + "Set your own";
        }

        var needsPassword = settings.Gateway.Password.Value.IsSet && settings.Tls.AuthClientsUser == CertificateUserNameField.Off
            && !settings.Cluster.Secret.Value.IsSet;
        if (needsPassword && MayReplicate(settings) && !settings.Replication.MasterPassword.Value.IsSet)
        {
            yield return "akkakv.gateway.password (requirepass) is set, and akkakv.replication.master-password (masterauth) is not: "
                + "this node cannot replicate a master that has a password too. Set both";
        }

        if (!settings.Has(RoleSet.Sentinel))
        {
            yield break;
        }

        IReadOnlyList<WatchedMasterSettings> masters = settings.AutoShards is null ? settings.Sentinel.Masters : [settings.Sentinel.MasterDefaults];
        if (needsPassword && masters.Any(master => !master.Password.Value.IsSet))
        {
            yield return "akkakv.gateway.password is set, and akkakv.sentinel.master-defaults.password is not: "
                + "this sentinel cannot watch data nodes that have a password. Set both";
        }

        if (IsSentinelOpen(settings) && (settings.Gateway.Password.Value.IsSet || masters.Any(master => master.Password.Value.IsSet)))
        {
            yield return "The data nodes have a password, and this sentinel has none: anybody who reaches its port can order a failover. "
                + "Set akkakv.sentinel.password";
        }
    }

    private static bool MayReplicate(NodeSettings settings) =>
        settings.Has(RoleSet.Data) && (settings.Cluster.Enabled || settings.Replication.ReplicaOf is not null);

    private static bool IsSentinelOpen(NodeSettings settings)
    {
        var sentinel = settings.Sentinel;
        if (sentinel.Password.Value.IsSet || sentinel.UserPasswords.ContainsKey("default")
            || (sentinel is { Port: 0, TlsPort: not 0 } && settings.Tls.AuthClients == TlsClientAuth.Yes))
        {
            return false;
        }

        // Check the default user's ACL rules, because a sentinel.conf rewritten by Redis lists that user even if it has no password.
        var rules = sentinel.UserLines.Split('\n').Select(line => line.Split(' ')).FirstOrDefault(words => words is ["user", "default", ..]);
        return rules is null || (rules.Contains("on") && rules.Contains("nopass") && rules[^1] is "+@all" or "allcommands");
    }
}
