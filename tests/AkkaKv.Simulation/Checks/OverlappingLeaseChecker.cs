using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that when a node begins to lead a quorum, no earlier master of its shard still considers its lease valid. Such a master could answer stale reads, but
/// only for a moment, which a client seldom hits. An earlier master that served without a lease may not know of its successor, but must answer no read.
/// </summary>
internal sealed class OverlappingLeaseChecker
{
    private const string Leads = "and leads epoch ";

    /// <summary>The timeout of a query to a former master. It is long, because a paused process answers when it resumes.</summary>
    private const long TimeoutMs = 60_000;

    private readonly ClusterSimulation _world;
    private readonly Dictionary<SimulatedHost, SimulatedRespClient> _links = [];

    private OverlappingLeaseChecker(ClusterSimulation world) => _world = world;

    public static void Watch(ClusterSimulation world)
    {
        var checker = new OverlappingLeaseChecker(world);
        world.Monitoring.Heard += checker.OnHeard;
        world.Logged += checker.OnLogged;
        world.Ended += checker.OnEnded;
    }

    /// <summary>
    /// Connects to each master in advance. After a failover, the checker's query can then reach the old master before it learns that it was replaced, just as a
    /// client's request could.
    /// </summary>
    private void OnHeard(SimulatedHost node, DataNodeInfoReply info)
    {
        if (info is not { IsMaster: true, Quorum: not null } || _links.GetValueOrDefault(node) is { IsOpen: true })
        {
            return;
        }

        _links[node] = _world.Cli.Connect(node, SimulatedClusterTopology.DataPort);
        _links[node].Call(["PING"], TimeoutMs, _ => { });
    }

    private void OnEnded(SimulatedHost node)
    {
        if (_links.Remove(node, out var link))
        {
            link.Close();
        }
    }

    private void OnLogged(SimulatedHost leader, string line)
    {
        var start = line.IndexOf(Leads, StringComparison.Ordinal);
        if (start < 0 || line.StartsWith("Copy ", StringComparison.Ordinal) || !long.TryParse(line.AsSpan(start + Leads.Length), out var epoch))
        {
            return;
        }

        foreach (var other in _world.Monitoring.ShardOf(leader).Where(other => other != leader && _links.ContainsKey(other)))
        {
            CheckFormerMaster(other, _links[other], leader, epoch);
        }
    }

    private void CheckFormerMaster(SimulatedHost other, SimulatedRespClient link, SimulatedHost leader, long epoch)
    {
        WhileSuperseded(info =>
        {
            if (info["write_lease"] == "held")
            {
                _world.Fail("leases", $"{other.Name} holds a lease of epoch {info.Quorum!.Epoch} after {leader.Name} has begun to lead epoch {epoch}");
            }
            else if (info.ServesWithoutLease)
            {
                link.Call(["DBSIZE"], TimeoutMs, OnRead);
            }
        });

        void OnRead(RespValue? reply)
        {
            if (reply is { IsError: false })
            {
                WhileSuperseded(_ => _world.Fail("writers", $"{other.Name} has answered a read after {leader.Name} has begun to lead epoch {epoch}"));
            }
        }

        void WhileSuperseded(Action<DataNodeInfoReply> check) => link.Call(["INFO", "replication"], TimeoutMs, reply =>
        {
            if (reply is { IsError: false } && new DataNodeInfoReply(reply.Text, _world.Queue.NowMs) is { IsMaster: true, Quorum: { } quorum } info
                && quorum.Epoch < epoch && quorum.Members.Contains(leader.Plan.DataAddress))
            {
                check(info);
            }
        });
    }
}
