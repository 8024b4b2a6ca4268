using AkkaKv.Settings;

namespace AkkaKv.Simulation.Clusters;

/// <summary>The description of one machine in a simulated cluster.</summary>
/// <param name="Name">The host's node name (<c>akkakv.name</c>).</param>
/// <param name="Address">The host's IP address.</param>
/// <param name="Roles">The roles of the host's process.</param>
/// <param name="Shard">The declared shard of the host's data node, counted from 0.</param>
/// <param name="IsSpare">The host is not started until an operator needs it.</param>
internal sealed record SimulatedNodeSpec(string Name, string Address, RoleSet Roles, int Shard = 0, bool IsSpare = false)
{
    /// <summary>The address by which the cluster knows the host's data node.</summary>
    public string DataAddress => $"{Address}:{SimulatedClusterTopology.DataPort}";
}

/// <summary>The machines of a simulated cluster, and their configuration as a user would write it.</summary>
internal sealed class SimulatedClusterTopology
{
    public const int DataPort = 6379, RouterPort = 6380, SentinelPort = 26379, ClusterPort = 7100;
    public const string SingleMasterName = "mymaster";
    public const string Password = "simulated-password";
    public const string ClusterSecret = "only-for-the-simulation";

    private readonly ClusterOptions _options;
    private readonly List<SimulatedNodeSpec> _hosts = [];
    private IReadOnlyList<SimulatedNodeSpec> _formerQuorumNodes = [];

    /// <param name="options">The options that determine the cluster's layout.</param>
    /// <param name="site">The cluster's number among those that run side by side. It is part of addresses and names.</param>
    public SimulatedClusterTopology(ClusterOptions options, int site)
    {
        _options = options;
        var prefix = site == 0 ? "" : $"c{site + 1}-";
        var dataNodes = options.Shards * options.NodesPerShard;
        var spares = options.Layout == DataNodeLayout.OneMaster ? (options.HasQuorum ? 1 : 0) : options.NodesPerShard;
        for (var index = 0; options.HasRoster && index < options.RosterHosts; index++)
        {
            _hosts.Add(new SimulatedNodeSpec($"m{index + 1}", $"10.{site}.1.{index + 1}", RoleSet.Data | RoleSet.Sentinel | RoleSet.Gateway, 0, index > 0));
        }

        for (var index = _hosts.Count; index < dataNodes + spares; index++)
        {
            var roles = options.SentinelsShareHosts && index < Math.Min(options.Sentinels, dataNodes) ? RoleSet.Data | RoleSet.Sentinel : RoleSet.Data;
            _hosts.Add(new SimulatedNodeSpec($"{prefix}d{index + 1}", $"10.{site}.1.{index + 1}", roles,
                options.Layout == DataNodeLayout.DeclaredShards ? index / options.NodesPerShard : 0, index >= dataNodes));
        }
        for (var index = Sentinels.Count(); index < options.Sentinels; index++)
        {
            _hosts.Add(new SimulatedNodeSpec($"{prefix}s{index + 1}", $"10.{site}.2.{index + 1}", RoleSet.Sentinel));
        }

        for (var index = 0; index < options.Routers && !options.HasRoster; index++)
        {
            _hosts.Add(new SimulatedNodeSpec($"{prefix}r{index + 1}", $"10.{site}.3.{index + 1}", RoleSet.Gateway));
        }

        DeclaredShards = options.Shards;
        QuorumNodes = [.. DataNodes.Where(node => !node.IsSpare)];
    }

    public IReadOnlyList<SimulatedNodeSpec> Hosts => _hosts;

    /// <summary>The number of shards that the configuration currently lists. Adding a shard changes the configuration files of all simulated hosts.</summary>
    public int DeclaredShards { get; set; }

    /// <summary>In a cluster with a single master, the quorum members that the configuration currently lists.</summary>
    public IReadOnlyList<SimulatedNodeSpec> QuorumNodes { get; private set; }

    private IEnumerable<SimulatedNodeSpec> DataNodes => _hosts.Where(host => host.Roles.HasFlag(RoleSet.Data));

    private IEnumerable<SimulatedNodeSpec> Sentinels => _hosts.Where(host => host.Roles.HasFlag(RoleSet.Sentinel));

    /// <summary>
    /// Writes a new list of quorum members into those members' configuration files. A node that leaves the quorum keeps the old list, because a node's
    /// configured list must include the node itself.
    /// </summary>
    public void ChangeQuorum(IReadOnlyList<SimulatedNodeSpec> nodes) => (_formerQuorumNodes, QuorumNodes) = (QuorumNodes, nodes);

    /// <summary>The initial zone of a host. Routers run next to the clients and have no zone.</summary>
    public string FirstZoneOf(SimulatedNodeSpec host)
    {
        var (zones, hosts) = host.Roles.HasFlag(RoleSet.Data) ? (_options.Zones, DataNodes) : (string.Concat(_options.Zones.Distinct().Order()), Sentinels);
        return zones.Length == 0 || host.Roles == RoleSet.Gateway ? "" : $"{zones[hosts.ToList().IndexOf(host) % zones.Length]}";
    }

    /// <summary>The arguments of <c>--set</c> with which a host's process starts.</summary>
    public IReadOnlyList<string> SettingsOf(SimulatedHost host) =>
        [.. Common(host.Plan).Concat(host.Zone.Length > 0 ? [$"zone={host.Zone}"] : []).Concat(_options.CommonSettings).Concat(OfRoles(host.Plan))
            .Concat(_options.HasRoster ? OfMachine(host) : []).Concat(host.Tuning).Select(setting => "akkakv." + setting)];

    private static string[] OfMachine(SimulatedHost host) =>
    [
        "cluster.roster=on", $"cluster.seeds={host.Seed ?? host.Address}:{ClusterPort}", "sentinel.voters=[]", "replication.quorum.min-nodes=1",
        "leave-timeout=0s", "gateway.acl-categories=redis", "replication.quorum.resume-after-power-loss=on",
    ];

    private static string List(IEnumerable<string> items) => $"[{string.Join(", ", items.Select(item => $"\"{item}\""))}]";

    private IEnumerable<string> Passwords(params string[] paths) =>
        _options.RotatesSecrets ? paths.Select(path => $"{path}-file={Operators.MachineSecrets.PasswordFile}")
        : _options.HasPassword ? paths.Select(path => $"{path}={Password}")
        : [];

    private IEnumerable<string> Common(SimulatedNodeSpec host)
    {
        yield return $"name={host.Name}";
        yield return "data-dir=/data";
        yield return $"roles={List(
            Enum.GetValues<RoleSet>().Where(role => int.IsPow2((int)role) && host.Roles.HasFlag(role)).Select(role => role.ToString().ToLowerInvariant()))}";
        if (_options.AreVotersDiscovered)
        {
            yield break;
        }

        yield return $"cluster.host={host.Address}";
        yield return $"cluster.port={ClusterPort}";
        yield return _options.RotatesSecrets ? $"cluster.secret-file={Operators.MachineSecrets.ClusterSecretFile}" : $"cluster.secret={ClusterSecret}";
        yield return $"cluster.seeds={List(Sentinels.Select(sentinel => $"{sentinel.Address}:{ClusterPort}"))}";
        if (_options.Layout == DataNodeLayout.FoundShards)
        {
            yield return $"shards={List(["*"])}";
        }

        if (_options.Layout == DataNodeLayout.DeclaredShards)
        {
            yield return $"shards={List(
                DataNodes.GroupBy(node => node.Shard).Take(DeclaredShards).Select(shard => string.Join(' ', shard.Select(node => node.DataAddress))))}";
        }
    }

    private IEnumerable<string> OfRoles(SimulatedNodeSpec host) =>
    [
        .. host.Roles.HasFlag(RoleSet.Data) ? OfDataNode(host) : [],
        .. host.Roles.HasFlag(RoleSet.Sentinel) ? OfSentinel(host) : [],
        .. host.Roles.HasFlag(RoleSet.Gateway) ? OfRouter(host) : [],
    ];

    private IEnumerable<string> OfDataNode(SimulatedNodeSpec host)
    {
        yield return $"gateway.host={host.Address}";
        yield return "gateway.protected-mode=off";
        var quorumNodes = QuorumNodes.Contains(host) ? QuorumNodes : _formerQuorumNodes;
        if (_options.HasQuorum)
        {
            yield return $"replication.quorum.nodes={List(_options.Layout == DataNodeLayout.OneMaster ? quorumNodes.Select(node => node.DataAddress) : ["*"])}";
        }

        if (_options.Layout == DataNodeLayout.OneMaster && host != _hosts[0])
        {
            yield return $"replication.replicaof={_hosts[0].DataAddress}";
        }

        foreach (var setting in _options.DataSettings.Concat(Passwords("gateway.password", "replication.master-password")))
        {
            yield return setting;
        }
    }

    private IEnumerable<string> OfSentinel(SimulatedNodeSpec host)
    {
        yield return $"sentinel.host={host.Address}";
        yield return $"sentinel.voters={List(_options.AreVotersDiscovered ? ["*"] : Sentinels.Select(sentinel => sentinel.Name))}";
        if (_options.Layout == DataNodeLayout.OneMaster)
        {
            yield return $"sentinel.masters.{SingleMasterName}.host={_hosts[0].Address}";
        }

        foreach (var setting in _options.SentinelSettings.Concat(Passwords("sentinel.password", "sentinel.master-defaults.password")))
        {
            yield return setting;
        }
    }

    private IEnumerable<string> OfRouter(SimulatedNodeSpec host) =>
        [$"router.host={host.Address}", $"router.sentinels={List(Sentinels.Select(sentinel => $"{sentinel.Address}:{SentinelPort}"))}"];
}
