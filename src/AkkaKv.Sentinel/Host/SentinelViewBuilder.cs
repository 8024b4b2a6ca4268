using AkkaKv.Cluster;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Catalog;
using AkkaKv.Sentinel.Machines;
using AkkaKv.Settings;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Builds the part of a sentinel's status that is not about masters: its identity, the voters and the spare nodes. It is only shown to operators.
/// </summary>
internal sealed class SentinelViewBuilder(
    NodeSettings settings, SentinelIdentityAndSettings profile, SentinelShardCoordinator? shards, SentinelFeatureLevel level, SentinelCatalog? catalog,
    SentinelStateJournal journal)
{
    private readonly Dictionary<string, NodeAnnouncement> _voters = new(StringComparer.Ordinal);

    /// <summary>The sentinel's work on the roster; null if the cluster has none.</summary>
    public SentinelRoster? Roster { get; init; }

    /// <summary>Remembers each voting sentinel's announcement, so that its zone can still be shown when it is down.</summary>
    public void OnAnnouncement(NodeAnnouncement node)
    {
        if (profile.Voters?.Includes(node.Id) == true)
        {
            _voters[node.Id] = node;
        }
    }

    public SentinelOutlook Describe() => new([], [])
    {
        Self = new ProcessOutlook(profile.MyId, settings.Name, profile.Identity.Address.ToString(), settings.Zone),
        Voters = profile.Voters is null ? [] : [.. settings.Sentinel.Voters.Select(DescribeVoter)],
        Spares = [.. (shards?.Spares ?? []).Select(spare => new ProcessOutlook("", "", spare.Node.Address.ToString(), spare.Zone))],
        Room = string.Join(' ', shards?.Room ?? []) is { Length: > 0 } room ? room : null,
        ShardsGettingRoom = string.Join(' ', shards?.GettingRoom ?? []) is { Length: > 0 } names ? names : null,
        Machines = Roster?.Current?.Machines.Count ?? 0,
        Roster = Roster?.Describe() ?? [],
        IsStandingBy = Roster is not null && shards is null,
        HasShards = settings.HasShards,
        NodesPerShard = settings.AutoShards?.NodesPerShard ?? 0,
        IsBalancePaused = profile.Options.Balance == false,
        CannotWrite = journal.IsFailing || catalog?.CannotWrite == true,
        FeatureLevel = settings.Cluster.Enabled ? profile.FeatureLevel : 0,
        FeatureLevelObstacle = level.Obstacle,
        CatalogVersion = catalog?.Chosen?.Version ?? 0,
        CatalogLaggards = [.. (catalog?.LaggingNodes ?? []).Select(address => new ProcessOutlook("", "", address, ""))],
    };

    /// <summary>
    /// Describes a voting sentinel for operators. If its process is also a data node, the address is left empty, because that process announces its data port
    /// and not its sentinel port.
    /// </summary>
    private ProcessOutlook DescribeVoter(string name)
    {
        var id = name == settings.Name ? profile.MyId : SentinelIds.Is(name) ? name : SentinelIds.Of(settings.Cluster.Name, name);
        var heard = _voters.GetValueOrDefault(id);
        return new ProcessOutlook(
            id, name, heard is null || heard.Roles.Contains(RoleNames.Data) ? "" : new HostPort(heard.Host, heard.Port).ToString(), heard?.Zone ?? "");
    }
}
