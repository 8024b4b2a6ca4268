using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// Derives the settings of a node whose cluster was created by hand, as with redis-cli (<c>akkakv.cluster.config-file</c>). A redis.conf names no sentinels or
/// seeds, so they follow from the list of nodes.
/// </summary>
internal static class ClusterMembershipSettingsLayer
{
    private const string FileAt = "akkakv.cluster.config-file";

    /// <summary>The distance from a data node's port to its sentinel's port, as with Redis's 6379 and 26379.</summary>
    private const int ToSentinelPort = 20_000;

    /// <summary>
    /// Overrides the given settings with those derived from the cluster config file. Returns two values: the node's membership if it has joined a cluster, and
    /// a pending membership if it has not. Both are null if no cluster config file is configured.
    /// </summary>
    public static (ManualClusterMembership? Member, PendingManualClusterMembership? Awaited) Apply(IDisk disk, SettingsLayer effective, List<string> problems)
    {
        if (TextOf(effective, FileAt) is not { Length: > 0 } name || problems.Count > 0)
        {
            return (null, null);
        }

        var path = Path.GetFullPath(Path.Combine(TextOf(effective, "akkakv.data-dir") ?? ".", name));
        try
        {
            if (ManualClusterMembership.Read(disk, path) is { } member)
            {
                Apply(member, effective);
                return (member, null);
            }
        }
        catch (Exception problem) when (problem is FormatException or IOException or UnauthorizedAccessException)
        {
            problems.Add(problem.Message);
            return (null, null);
        }

        _ = int.TryParse(TextOf(effective, "akkakv.cluster.port"), NumberStyles.None, CultureInfo.InvariantCulture, out var busPort);

        // Keep the cluster port closed until the node has joined a cluster.
        effective.Set("akkakv.cluster.port", new SettingEntry("0"), new SettingSource(FileAt));
        return (null, new PendingManualClusterMembership(path, busPort));
    }

    private static void Apply(ManualClusterMembership member, SettingsLayer effective)
    {
        var source = new SettingSource(member.Path);
        void Set(string path, string text) => effective.Set(path, new SettingEntry(text), source);
        void SetList(string path, IEnumerable<string> items) => effective.Set(path, new SettingEntry(string.Join(',', items), [.. items]), source);
        void SetNumber(string path, int number) => Set(path, number.ToString(CultureInfo.InvariantCulture));

        var (host, port, cluster) = (member.Self.Host, member.Self.Port, member.Cluster);

        // An announced address may belong to another machine that forwards the traffic, so listen on all addresses.
        var ownHost = TextOf(effective, "akkakv.gateway.announce-host") is { Length: > 0 } ? "0.0.0.0" : host;
        SetList("akkakv.roles", member.IsVoter ? ["data", "sentinel"] : ["data"]);
        Set("akkakv.own-data-dir", "off");
        SetList("akkakv.shards", [AutoShardSettings.Mark]);
        SetNumber("akkakv.nodes-per-shard", cluster.NodesPerShard);
        Set("akkakv.leave-timeout", "0s");
        Set("akkakv.gateway.announce-host", host);
        Set("akkakv.sentinel.host", ownHost);
        Set("akkakv.sentinel.announce-host", host);
        if (effective.Settings["akkakv.sentinel.port"].Source.Where is null)
        {
            SetNumber("akkakv.sentinel.port", port + ToSentinelPort <= ushort.MaxValue ? port + ToSentinelPort : port - ToSentinelPort);
        }

        // A node without a plain port can only be reached over TLS.
        if (TextOf(effective, "akkakv.gateway.port") == "0")
        {
            Set("akkakv.sentinel.tls-links", "on");
        }

        SetList("akkakv.sentinel.voters", cluster.Voters.Select(voter => voter.Name));
        SetNumber("akkakv.sentinel.master-defaults.quorum", (cluster.Voters.Count / 2) + 1);
        Set("akkakv.sentinel.master-defaults.user", TextOf(effective, "akkakv.replication.master-user") ?? "");
        var (password, passwordFile) = PasswordOf(effective);
        Set("akkakv.sentinel.master-defaults.password", password);
        Set("akkakv.sentinel.master-defaults.password-file", passwordFile);
        Set("akkakv.cluster.host", ownHost);
        Set("akkakv.cluster.announce-host", host);
        SetNumber("akkakv.cluster.port", member.BusPort);
        SetList("akkakv.cluster.seeds", cluster.Voters.Select(voter => new HostPort(voter.Node.Host, voter.BusPort).ToString()));
        Set("akkakv.cluster.secret", cluster.Secret);
        Set("akkakv.cluster.secret-file", "");
    }

    /// <summary>The password that nodes use for each other: the master password, or else the clients' password.</summary>
    private static (string Text, string File) PasswordOf(SettingsLayer effective) =>
        SecretOf(effective, "akkakv.replication.master-password") is not ("", "") and var password ? password : SecretOf(effective, "akkakv.gateway.password");

    private static (string Text, string File) SecretOf(SettingsLayer layer, string path) =>
        (TextOf(layer, path) ?? "", TextOf(layer, SecretSettings.FileSettingOf(path)) ?? "");

    private static string? TextOf(SettingsLayer layer, string path) =>
        layer.Settings.TryGetValue(path, out (SettingEntry Entry, SettingSource Source) setting) ? setting.Entry.Text : null;
}
