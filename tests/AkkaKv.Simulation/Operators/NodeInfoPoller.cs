using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Operators;

/// <summary>A data node's answer to INFO.</summary>
internal sealed class DataNodeInfoReply(string text, long askedAtMs)
{
    public long AskedAtMs => askedAtMs;

    public bool IsMaster => this["role"] == "master";

    public string MasterHost => this["master_host"];

    /// <summary>A replica's master.</summary>
    public HostPort Master => new(MasterHost, int.Parse(this["master_port"], System.Globalization.CultureInfo.InvariantCulture));

    public QuorumReport? Quorum => QuorumReport.TryRead(this["quorum_standing"]);

    /// <summary>Whether the node is a master that may write, or a replica whose link is up.</summary>
    public bool IsAtWork => IsMaster ? this["write_lease"] == "held" && this["quorum_serving"] != "0" : this["master_link_status"] == "up";

    public bool ServesWithoutLease => this["quorum_replaces_lease"] == "1";

    /// <summary>The value of an INFO field; empty if it is missing.</summary>
    public string this[string field]
    {
        get
        {
            var start = text.IndexOf($"\n{field}:", StringComparison.Ordinal);
            return start < 0 ? "" : text[(start + field.Length + 2)..text.IndexOf('\r', start)];
        }
    }

    public override string ToString() => text.ReplaceLineEndings(" ");
}

/// <summary>Polls each data node's INFO twice a second. Faults and operators use it to choose their targets, and checkers for their verdicts.</summary>
internal sealed class NodeInfoPoller(ClusterSimulation world)
{
    private const long PeriodMs = 500;
    private const long TimeoutMs = 1_000;

    private readonly Dictionary<HostPort, DataNodeInfoReply> _infos = [];
    private readonly Dictionary<HostPort, string> _shardNames = [];
    private readonly HashSet<HostPort> _polled = [];
    private SlotMap? _map;

    /// <summary>Raised when a host's first data node answers the INFO poll.</summary>
    public event Action<SimulatedHost, DataNodeInfoReply>? Heard;

    /// <summary>Raised when any shard copy answers it.</summary>
    public event Action<HostPort, DataNodeInfoReply>? HeardCopy;

    /// <summary>The shard copies that are currently serving clients as masters.</summary>
    public IEnumerable<HostPort> MasterCopies =>
        world.DataHosts.SelectMany(host => host.Copies).Where(copy => InfoAt(copy) is { IsMaster: true, IsAtWork: true });

    /// <summary>The hosts whose first data nodes are such masters.</summary>
    public IEnumerable<SimulatedHost> Masters => world.DataHosts.Where(host => InfoOf(host) is { IsMaster: true, IsAtWork: true });

    /// <summary>The shards that own hash slots, according to the latest slot map sent by a sentinel, but have no master that is serving clients.</summary>
    public IEnumerable<string> UnservedShards =>
        _map?.Shards.Where(shard => _map.RangesOf(shard).Count > 0 && !MasterCopies.Any(master => _shardNames.GetValueOrDefault(master) == shard)) ?? [];

    /// <summary>A node's last INFO reply; null if the last poll got none, or the process has ended since.</summary>
    public DataNodeInfoReply? InfoOf(SimulatedHost host) => InfoAt(new HostPort(host.Address, SimulatedClusterTopology.DataPort));

    /// <inheritdoc cref="InfoOf"/>
    public DataNodeInfoReply? InfoAt(HostPort copy) => _infos.GetValueOrDefault(copy);

    /// <inheritdoc cref="InfoOf"/>
    public DataNodeInfoReply? InfoAt(string copy) => HostPort.TryParse(copy, out var address) ? InfoAt(address) : null;

    /// <summary>Whether a data node waits for the sentinels to give it a shard. Such a node calls itself a master, and needs no lease.</summary>
    public bool IsSpare(SimulatedHost node) => IsSpare(new HostPort(node.Address, SimulatedClusterTopology.DataPort));

    /// <inheritdoc cref="IsSpare(SimulatedHost)"/>
    public bool IsSpare(HostPort copy) =>
        world.Options.Layout == DataNodeLayout.FoundShards && InfoAt(copy) is { IsMaster: true } info && info["write_lease"] == "";

    /// <summary>The data nodes that are known to be in the same shard as the given node, including that node.</summary>
    public List<SimulatedHost> ShardOf(SimulatedHost node)
    {
        if (world.Options.Layout != DataNodeLayout.FoundShards)
        {
            return [.. world.DataHosts.Where(host => host.Plan.Shard == node.Plan.Shard).Append(node).Distinct()];
        }

        var members = InfoOf(node)?.Quorum?.Members ?? [];
        return [.. world.DataHosts.Where(host => members.Contains(host.Plan.DataAddress)).Append(node).Distinct()];
    }

    public void Start()
    {
        world.Ended += host => _infos.Keys.Where(copy => copy.Host == host.Address).ToList().ForEach(copy => _infos.Remove(copy));
        world.Membership.Sent += OnSent;
        foreach (var host in world.Hosts.Where(host => host.HasData))
        {
            BeginPolling(host, new HostPort(host.Address, SimulatedClusterTopology.DataPort));
        }
    }

    private void OnSent(SimulatedMember sender, object message)
    {
        if (message is NodeAnnouncement announcement)
        {
            var copy = new HostPort(announcement.Host, announcement.Port);
            _shardNames[copy] = announcement.MasterName;
            if (CopyPorts.CopyOf(copy.Port) > 0)
            {
                BeginPolling(world.Hosts.First(host => host.Address == sender.Host), copy);
            }
        }
        else if (message is ShardLayoutUpdate { Map: { } map })
        {
            _map = map;
        }
    }

    private void BeginPolling(SimulatedHost host, HostPort copy)
    {
        if (_polled.Add(copy))
        {
            Poll(host, copy, world.Cli.Connect(host, copy.Port));
        }
    }

    private void Poll(SimulatedHost host, HostPort copy, Workloads.SimulatedRespClient link)
    {
        var (askedAtMs, process, isFirst) = (world.Queue.NowMs, host.Process, copy.Port == SimulatedClusterTopology.DataPort);
        if (process is null || !(isFirst || host.Copies.Contains(copy)))
        {
            _infos.Remove(copy);
            link.Close();
            world.Queue.AfterMs(PeriodMs, () => Poll(host, copy, link));
            return;
        }

        link.Call(["INFO", "replication"], TimeoutMs, reply =>
        {
            _infos.Remove(copy);
            if (reply is { IsError: false } && host.Process == process)
            {
                var info = _infos[copy] = new DataNodeInfoReply(reply.Text, askedAtMs);
                HeardCopy?.Invoke(copy, info);
                (isFirst ? Heard : null)?.Invoke(host, info);
            }
            world.Queue.AfterMs(PeriodMs, () => Poll(host, copy, link));
        });
    }
}
