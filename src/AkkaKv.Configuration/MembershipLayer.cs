using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// The settings of a node of a cluster that was put together by hand (<c>akkakv.cluster.config-file</c>). Who writes a redis.conf says nothing of sentinels and seeds: all of that follows from who the nodes are.
/// </summary>
internal static class MembershipLayer
{
    private const string FileAt = "akkakv.cluster.config-file";

    /// <summary>A port of Redis and that of its sentinel, and so of any data node and its own.</summary>
    private const int ToSentinelPort = 20_000;

    /// <summary>Lays them over what was given. Both results are null where no such file is named.</summary>
    public static (ClusterMembership? Member, AwaitedCluster? Awaited) Lay(IDisk disk, SettingsLayer effective, List<string> problems)
    {
        if (TextOf(effective, FileAt) is not { Length: > 0 } name || problems.Count > 0)
            return (null, null);
        var path = Path.GetFullPath(Path.Combine(TextOf(effective, "akkakv.data-dir") ?? ".", name));
        try
        {
            if (ClusterMembership.Read(disk, path) is { } member)
            {
                Lay(member, effective);
                return (member, null);
            }
        }
        catch (Exception problem) when (problem is FormatException or IOException or UnauthorizedAccessException)
        {
            problems.Add(problem.Message);
            return (null, null);
        }

        _ = int.TryParse(TextOf(effective, "akkakv.cluster.port"), NumberStyles.None, CultureInfo.InvariantCulture, out var busPort);

        // Until then it speaks to nobody there.
        effective.Set("akkakv.cluster.port", new SettingEntry("0"), new SettingSource(FileAt));
        return (null, new AwaitedCluster(path, busPort));
    }

    private static void Lay(ClusterMembership member, SettingsLayer effective)
    {
        var source = new SettingSource(member.Path);
        void Set(string path, string text) => effective.Set(path, new SettingEntry(text), source);
        void SetList(string path, IEnumerable<string> items) => effective.Set(path, new SettingEntry(string.Join(',', items), [.. items]), source);
        void SetNumber(string path, int number) => Set(path, number.ToString(CultureInfo.InvariantCulture));

        var (host, port, cluster) = (member.Self.Host, member.Self.Port, member.Cluster);

        // An address that is announced may be one of another machine, which passes on what it gets.
        var ownHost = TextOf(effective, "akkakv.gateway.announce-host") is { Length: > 0 } ? "0.0.0.0" : host;
        SetList("akkakv.roles", member.IsVoter ? ["data", "sentinel"] : ["data"]);
        Set("akkakv.own-data-dir", "off");
        SetList("akkakv.shards", [FoundShards.Mark]);
        SetNumber("akkakv.nodes-per-shard", cluster.NodesPerShard);
        Set("akkakv.leave-timeout", "0s");
        Set("akkakv.gateway.announce-host", host);
        Set("akkakv.sentinel.host", ownHost);
        Set("akkakv.sentinel.announce-host", host);
        if (effective.Settings["akkakv.sentinel.port"].Source.Where is null)
            SetNumber("akkakv.sentinel.port", port + ToSentinelPort <= ushort.MaxValue ? port + ToSentinelPort : port - ToSentinelPort);

        // Who has no other port is reached by that with TLS alone.
        if (TextOf(effective, "akkakv.gateway.port") == "0")
            Set("akkakv.sentinel.tls-links", "on");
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

    /// <summary>Where nodes have a password, they have it for each other, too.</summary>
    private static (string Text, string File) PasswordOf(SettingsLayer effective) =>
        SecretOf(effective, "akkakv.replication.master-password") is not ("", "") and var password ? password : SecretOf(effective, "akkakv.gateway.password");

    private static (string Text, string File) SecretOf(SettingsLayer layer, string path) => (TextOf(layer, path) ?? "", TextOf(layer, SecretSettings.FileSettingOf(path)) ?? "");

    private static string? TextOf(SettingsLayer layer, string path) => layer.Settings.TryGetValue(path, out (SettingEntry Entry, SettingSource Source) setting) ? setting.Entry.Text : null;
}
