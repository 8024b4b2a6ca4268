using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Moves;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Sessions;

/// <summary>Operator actions and failures that hit a cluster repeatedly while sessions run.</summary>
internal sealed class SessionFaultInjector(ClusterSimulation world)
{
    private const long DownMs = 2_500;

    private SimulatedHost? _drained;

    /// <summary>Injects a fault repeatedly until the simulation ends, at random intervals that average <paramref name="pauseMs"/> milliseconds.</summary>
    public void Repeat(long pauseMs, Action upheaval) => world.Queue.AfterMs(world.Random.Between(pauseMs / 2, pauseMs * 3 / 2), () =>
    {
        upheaval();
        Repeat(pauseMs, upheaval);
    });

    /// <summary>Moves one of the hash slots that the test's client sessions use to another master.</summary>
    public void MoveSlot()
    {
        int slot = KeySlot.Of(System.Text.Encoding.ASCII.GetBytes(world.Random.Pick(SessionGenerator.Tags)));
        foreach (var source in world.Monitoring.Masters)
        {
            world.Cli.Ask(source, SimulatedClusterTopology.DataPort, ["CLUSTER", "NODES"], reply =>
            {
                var masters = ClusterNodesLine.Read(reply).FindAll(node => node.IsMaster);
                if (masters.Count > 1 && masters.Exists(node => node.IsMyself && node.Slots.Any(range => range.First <= slot && slot <= range.Last)))
                {
                    world.Cli.Order(source, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{slot}", $"{slot}", "NODE",
                        world.Random.Pick([.. masters.Where(node => !node.IsMyself)]).Id]);
                }
            });
        }
    }

    public void HandOver() => WithMaster(master => world.Cli.Order(master, ["FAILOVER"]));

    /// <summary>
    /// Alternates between draining all hash slots from a master (CLUSTER LEAVE ON) and letting that master receive slots again (CLUSTER LEAVE OFF).
    /// </summary>
    public void DrainOrRefill()
    {
        if (_drained is { } drained)
        {
            world.Cli.Order(drained, ["CLUSTER", "LEAVE", "OFF"]);
            _drained = null;
            return;
        }
        WithMaster(master => world.Cli.Order(_drained = master, ["CLUSTER", "LEAVE", "ON"]));
    }

    /// <summary>Starts the nodes of one more shard, if they do not run yet.</summary>
    public void Grow()
    {
        world.Topology.DeclaredShards = world.Options.Shards + 1;
        foreach (var host in world.Hosts.Where(host => host is { HasData: true, IsWanted: false }))
        {
            host.IsWanted = true;
            host.Start();
        }
    }

    /// <summary>
    /// Kills a master, unless a data node is still recovering: a write quorum preserves acknowledged writes only if nodes fail one at a time.
    /// </summary>
    public void KillMaster() => WithMaster(master =>
    {
        if (!world.DataHosts.All(node => node.IsServing && world.Monitoring.InfoOf(node) is { IsAtWork: true }))
        {
            return;
        }

        master.HoldDown();
        master.Kill();
        world.Queue.AfterMs(DownMs, master.Release);
    });

    private void WithMaster(Action<SimulatedHost> act)
    {
        if (world.Monitoring.Masters.ToArray() is { Length: > 0 } masters)
        {
            act(world.Random.Pick(masters));
        }
    }
}
