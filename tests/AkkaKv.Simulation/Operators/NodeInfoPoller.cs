using AkkaKv.Cluster;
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

    private readonly Dictionary<SimulatedHost, DataNodeInfoReply> _infos = [];
    private readonly Dictionary<string, string> _shardNames = [];
    private SlotMap? _map;

    /// <summary>Raised when a data node answers the INFO poll.</summary>
    public event Action<SimulatedHost, DataNodeInfoReply>? Heard;

    /// <summary>The masters that are currently serving clients.</summary>
    public IEnumerable<SimulatedHost> Masters => world.DataHosts.Where(host => InfoOf(host) is { IsMaster: true, IsAtWork: true });

    /// <summary>The shards that own hash slots, according to the latest slot map sent by a sentinel, but have no master that is serving clients.</summary>
    public IEnumerable<string> UnservedShards =>
        _map?.Shards.Where(shard => _map.RangesOf(shard).Count > 0 && !Masters.Any(master => _shardNames.GetValueOrDefault(master.Address) == shard)) ?? [];

    /// <summary>A node's last INFO reply; null if the last poll got none, or the process has ended since.</summary>
    public DataNodeInfoReply? InfoOf(SimulatedHost host) => _infos.GetValueOrDefault(host);

    /// <summary>Whether a data node waits for the sentinels to give it a shard. Such a node calls itself a master, and needs no lease.</summary>
    public bool IsSpare(SimulatedHost node) =>
        world.Options.Layout == DataNodeLayout.FoundShards && InfoOf(node) is { IsMaster: true } info && info["write_lease"] == "";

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
        world.Ended += host => _infos.Remove(host);
        world.Membership.Sent += OnSent;
        foreach (var host in world.Hosts.Where(host => host.HasData))
        {
            Poll(host, world.Cli.Connect(host, SimulatedClusterTopology.DataPort));
        }
    }

    private void OnSent(SimulatedMember sender, object message)
    {
        if (message is NodeAnnouncement announcement)
        {
            _shardNames[sender.Host] = announcement.MasterName;
        }
        else if (message is ShardLayoutUpdate { Map: { } map })
        {
            _map = map;
        }
    }

    private void Poll(SimulatedHost host, Workloads.SimulatedRespClient link)
    {
        var (askedAtMs, process) = (world.Queue.NowMs, host.Process);
        if (process is null)
        {
            link.Close();
            world.Queue.AfterMs(PeriodMs, () => Poll(host, link));
            return;
        }

        link.Call(["INFO", "replication"], TimeoutMs, reply =>
        {
            _infos.Remove(host);
            if (reply is { IsError: false } && host.Process == process)
            {
                _infos[host] = new DataNodeInfoReply(reply.Text, askedAtMs);
                Heard?.Invoke(host, _infos[host]);
            }
            world.Queue.AfterMs(PeriodMs, () => Poll(host, link));
        });
    }
}
