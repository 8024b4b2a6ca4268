using System.Globalization;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks, from the masters' INFO replies, that no two nodes of a shard hold a write lease at the same time or serve in the same quorum epoch.
/// </summary>
internal sealed class SingleWriterChecker
{
    /// <summary>
    /// The fraction of a node's reported remaining lease time that the checker can rely on. The node's clock may run fast, and its process may be ahead of the
    /// simulation's time.
    /// </summary>
    private const double SureShare = 0.9;
    private const long MarginMs = 50;

    private readonly ClusterSimulation _world;
    private readonly Dictionary<HostPort, LeaseInterval> _leases = [];
    private readonly Dictionary<HostPort, long> _returnedAtMs = [];
    private readonly Dictionary<string, HostPort> _byRunId = [];
    private readonly HashSet<string> _takenForDead = [];
    private readonly Dictionary<(string Shard, long Epoch), HostPort> _masters = [];

    private SingleWriterChecker(ClusterSimulation world) => _world = world;

    public static void Watch(ClusterSimulation world)
    {
        var checker = new SingleWriterChecker(world);
        world.Monitoring.HeardCopy += checker.OnInfo;
        world.Membership.Sent += checker.OnSent;
        world.Fabric.Refused += checker.OnRefused;
        world.Ended += checker.OnEnded;
    }

    private void OnInfo(HostPort host, DataNodeInfoReply info)
    {
        if (info.ServesWithoutLease)
        {
            _world.Count("polls of masters that serve without a lease");
        }

        var holdsLease = info["write_lease"] == "held";
        if (!info.IsMaster || !(holdsLease || info.ServesWithoutLease) || !SentinelProtocolChecker.RemembersThePast(_world))
        {
            return;
        }

        // Without a quorum INFO names no shard, but then the shards are declared.
        var shard = _world.Options.HasQuorum ? info["quorum_shard"] : $"{_world.Hosts.First(one => one.Address == host.Host).Plan.Shard}";
        if (holdsLease)
        {
            CheckLease(host, shard, info);
        }

        // After SENTINEL REMOVE the name belongs to a new shard, whose epochs begin again.
        shard += _world.AbandonedShards.Contains(shard) ? " recreated" : "";
        if (info["quorum_serving"] == "1" && info.Quorum is { Epoch: var epoch } && !_masters.TryAdd((shard, epoch), host)
            && _masters[(shard, epoch)] is var first && first != host)
        {
            _world.Fail("writers", $"{first} and {host} have both served in epoch {epoch}");
        }
    }

    /// <summary>
    /// Checks that two nodes of a shard never hold the write lease at once. This node held the lease at some moment between its INFO request and now, so the
    /// check fails if another node is known to have held it for that whole period. A paused node counts too, because it may resume at any moment.
    /// </summary>
    private void CheckLease(HostPort host, string shard, DataNodeInfoReply info)
    {
        var nowMs = _world.Queue.NowMs;
        foreach (var (other, lease) in _leases)
        {
            var isExcused = _takenForDead.Contains(host.Host) || _takenForDead.Contains(other.Host);
            if (other != host && lease.Shard == shard && lease.FromMs < info.AskedAtMs && nowMs < lease.UntilMs && !isExcused)
            {
                _world.Fail("writers", $"{host} holds a lease, and so does {other} for at least {lease.UntilMs - nowMs} ms more");
            }
        }

        var remainingMs = long.Parse(info["write_lease_remaining_ms"], CultureInfo.InvariantCulture);
        var fromMs = _leases.TryGetValue(host, out var renewed) && renewed.UntilMs >= nowMs ? renewed.FromMs : nowMs;
        if (_returnedAtMs.GetValueOrDefault(host, -1) < info.AskedAtMs)
        {
            _leases[host] = new LeaseInterval(shard, fromMs, info.AskedAtMs + (long)(remainingMs * SureShare) - MarginMs);
        }
    }

    private void OnSent(SimulatedMember sender, object message)
    {
        if (message is LeaseRequest request)
        {
            _byRunId[request.RunId] = request.Address;
        }
        else if (message is LeaseReturned returned)
        {
            var host = _byRunId.GetValueOrDefault(returned.RunId, new HostPort(sender.Host, SimulatedClusterTopology.DataPort));
            _leases.Remove(host);
            _returnedAtMs[host] = _world.Queue.NowMs;
        }
    }

    /// <summary>
    /// Notes a live node whose port refused a connection. In a cluster without a write quorum, the sentinels assume that such a master is dead.
    /// </summary>
    private void OnRefused(string address, int port)
    {
        if (!_world.Options.HasQuorum && port == SimulatedClusterTopology.DataPort
            && _world.Hosts.FirstOrDefault(one => one.Address == address) is { Process.IsServing: true } host)
        {
            _takenForDead.Add(host.Address);
        }
    }

    private void OnEnded(SimulatedHost host)
    {
        _leases.Keys.Where(copy => copy.Host == host.Address).ToList().ForEach(copy => _leases.Remove(copy));
        _takenForDead.Remove(host.Address);
    }

    /// <summary>A period of simulation time in which a node certainly holds its write lease.</summary>
    private readonly record struct LeaseInterval(string Shard, long FromMs, long UntilMs);
}
