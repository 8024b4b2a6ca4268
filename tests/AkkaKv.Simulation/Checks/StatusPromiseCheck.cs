using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>Takes the status at its word: when it says that any one machine may be lost, one is killed, and all others must serve without it.</summary>
internal sealed class StatusPromiseCheck(ClusterSimulation world, MachineOperator machines)
{
    private const string Promise = "would survive the loss of any one machine";
    private const long PromiseWaitMs = 15_000;
    private const long ServiceMaxMs = 25_000;
    private const long LookEveryMs = 300;

    /// <summary>Enough keys to reach every shard.</summary>
    private const int ProbeKeys = 8;

    private readonly StatusReader _status = new(world);

    /// <summary>Whether the status at a random machine makes the promise now.</summary>
    public bool IsPromised() => _status.Read(world.Random.Pick([.. machines.Machines]))?.Summary.Contains(Promise, StringComparison.Ordinal) == true;

    /// <summary>Call it when the faults have just ended. The first promise of a recovering cluster is the one most likely to be false.</summary>
    public void Check()
    {
        for (var endMs = world.Queue.NowMs + PromiseWaitMs; !IsPromised(); world.Run(LookEveryMs))
        {
            if (world.Queue.NowMs >= endMs)
            {
                return;
            }
        }

        var victim = world.Random.Pick([.. machines.Machines, .. world.Monitoring.Masters]);
        var waiting = machines.Machines.Where(host => host != victim && host.IsServing && MachineOperator.RosterOf(host) is not null).ToList();
        world.Count("promises of the status");
        world.Trace.Note("operator", $"trusts the status, and kills {victim.Name}");
        victim.HoldDown();
        victim.Kill();
        var lastError = "";
        waiting.ToList().ForEach(host => Probe(host, 0));
        if (!world.RunUntil(() => waiting.Count == 0, ServiceMaxMs))
        {
            throw new InvariantViolation("status", $"the cluster {Promise}, but without {victim} no write succeeds at {waiting[0]}: {lastError}");
        }

        victim.Release();

        // DEL is a write that a full cache takes too.
        void Probe(SimulatedHost host, int key) => world.Cli.Ask(host, SimulatedClusterTopology.RouterPort, ["DEL", $"promise-{key}"], reply =>
        {
            if (reply is not { IsError: false })
            {
                lastError = reply?.Text ?? "no answer";
                world.Queue.AfterMs(LookEveryMs, () => Probe(host, key));
            }
            else if (key + 1 < ProbeKeys)
            {
                Probe(host, key + 1);
            }
            else
            {
                waiting.Remove(host);
            }
        });
    }
}
