using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks that, without quorum replication, a slot move transfers ownership only after a replica of the target master has the keys, unless all those replicas
/// are down. The simulation's data checks cannot detect a violation, because they tolerate any data loss when there is no quorum.
/// </summary>
internal sealed class HandoverChecker
{
    private readonly ClusterSimulation _world;
    private readonly Dictionary<ObservedSlotMove, HandoverProgress> _moves = [];

    private HandoverChecker(ClusterSimulation world) => _world = world;

    public static void Watch(ClusterSimulation world)
    {
        if (!world.Options.HasQuorum)
        {
            world.Moves.Reported += new HandoverChecker(world).OnReported;
        }
    }

    private static long OffsetOf(DataNodeInfoReply info) => long.Parse(info["master_repl_offset"], CultureInfo.InvariantCulture);

    private void OnReported(ObservedSlotMove move)
    {
        if (!_moves.TryGetValue(move, out var progress))
        {
            _moves[move] = progress = new HandoverProgress(
                move.Target, [.. _world.Hosts.Where(host => host.HasData && host.Plan.Shard == move.Target?.Plan.Shard).Select(host => (host, host.Process))]);
        }

        progress.IsExempt |= !move.HasTargetReplica || move.Target != progress.Target;
        if (progress is not { IsExempt: false, Target: { } target })
        {
            return;
        }

        if (move.State == ObservedSlotMove.Connecting)
        {
            // The slot move was still connecting when its status was requested, so it had copied no keys. Any replication offset read from the target master
            // before that request therefore predates the copy.
            if (progress.LastRead is { } read && read.AtMs < move.AskedAtMs)
            {
                progress.OffsetBeforeCopy = read.Offset;
            }

            AskInfo(target, info => progress.LastRead = (OffsetOf(info), _world.Queue.NowMs));
        }
        else if (move is { State: ObservedSlotMove.Succeeded, KeysSent: > 0 } && progress.OffsetBeforeCopy is { } offset)
        {
            CheckReplicas(move, progress, offset);
        }
    }

    private void CheckReplicas(ObservedSlotMove move, HandoverProgress progress, long offsetBeforeCopy)
    {
        var replicas = progress.Shard.Where(node => node.Host != progress.Target && node.Process is not null).ToList();
        var behind = 0;
        replicas.ForEach(replica => AskInfo(replica.Host, info =>
        {
            behind += OffsetOf(info) <= offsetBeforeCopy && info["master_sync_in_progress"] == "0" ? 1 : 0;
            if (behind == replicas.Count && progress.Shard.TrueForAll(node => node.Host.Process == node.Process))
            {
                _world.Fail("moves", $"{move} has ended, but no replica of the target is past offset {offsetBeforeCopy}, which the target had before the copy");
            }
        }));
    }

    private void AskInfo(SimulatedHost node, Action<DataNodeInfoReply> answered) =>
        _world.Cli.Ask(node, SimulatedClusterTopology.DataPort, ["INFO", "replication"], reply =>
    {
        if (reply is { IsError: false })
        {
            answered(new DataNodeInfoReply(reply.Text, _world.Queue.NowMs));
        }
    });

    private sealed class HandoverProgress(SimulatedHost? target, List<(SimulatedHost Host, SimulatedNodeProcess? Process)> shard)
    {
        public SimulatedHost? Target => target;

        /// <summary>The hosts of the slot move's target shard, each with the process that it was running when the move began.</summary>
        public List<(SimulatedHost Host, SimulatedNodeProcess? Process)> Shard => shard;

        /// <summary>
        /// Whether this slot move is exempt from the check, because its target master has changed or the source considers all of the target's replicas down.
        /// </summary>
        public bool IsExempt { get; set; }

        public (long Offset, long AtMs)? LastRead { get; set; }

        public long? OffsetBeforeCopy { get; set; }
    }
}
