using AkkaKv.Node.Cluster;
using AkkaKv.Node.Operations;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Node.SentinelNode;

/// <summary>What announcements tell a sentinel beyond what its monitors know: the zones of the other sentinels, and the data nodes without a shard. Only operators read it.</summary>
internal sealed class HeardProcesses(NodeSettings settings, SentinelProfile profile, IClock clock)
{
    private const long SilenceMaxMs = 4_000;

    private readonly Dictionary<string, NodeAnnouncement> _voters = new(StringComparer.Ordinal);
    private readonly Dictionary<HostPort, (string Zone, long AtMs)> _spares = [];

    public void Hear(NodeAnnouncement node)
    {
        if (profile.Voters?.Includes(node.Id) == true)
            _voters[node.Id] = node;
        if (settings.FoundShards is null || !node.Roles.Contains(RoleNames.Data))
            return;
        var address = new HostPort(node.Host, node.Port);
        var wasKnown = _spares.Remove(address);
        if (node.MasterName.Length > 0)
            return;
        if (!wasKnown)
            ForgetSilent();
        _spares[address] = (node.Zone, clock.MonotonicMs);
    }

    /// <summary>The part of the sentinel's view that is not about masters.</summary>
    public SentinelOutlook Describe()
    {
        ForgetSilent();
        return new SentinelOutlook([], [])
        {
            Self = new ProcessOutlook(profile.MyId, settings.Name, profile.Identity.Address.ToString(), settings.Zone),
            Voters = profile.Voters is null ? [] : [.. settings.Sentinel.Voters.Select(DescribeVoter)],
            Spares = [.. _spares.Select(spare => new ProcessOutlook("", "", spare.Key.ToString(), spare.Value.Zone)).OrderBy(spare => spare.Address, StringComparer.Ordinal)],
            HasShards = settings.HasShards,
            NodesPerShard = settings.FoundShards?.NodesPerShard ?? 0,
            IsBalancePaused = profile.Options.Balance == false,
        };
    }

    /// <summary>A process that also holds data announces its data port, and not its sentinel's.</summary>
    private ProcessOutlook DescribeVoter(string name)
    {
        var id = name == settings.Name ? profile.MyId : SentinelIds.Is(name) ? name : SentinelIds.Of(settings.Cluster.Name, name);
        var heard = _voters.GetValueOrDefault(id);
        return new ProcessOutlook(id, name, heard is null || heard.Roles.Contains(RoleNames.Data) ? "" : new HostPort(heard.Host, heard.Port).ToString(), heard?.Zone ?? "");
    }

    private void ForgetSilent()
    {
        foreach (var (address, _) in _spares.Where(spare => clock.MonotonicMs - spare.Value.AtMs > SilenceMaxMs).ToList())
            _spares.Remove(address);
    }
}
