using AkkaKv.Persistence.Files;
using AkkaKv.Replication;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a node keeps a copy of its data files when a full resynchronisation replaces its keys after an operator has accepted the loss of writes.
/// </summary>
internal sealed class SetAsideDataFilesChecker
{
    private readonly ClusterSimulation _world;
    private readonly SimulatedHost _node;
    private readonly SimulatedNodeProcess? _process;
    private readonly long _epoch;
    private bool _isOverwritten;

    private SetAsideDataFilesChecker(ClusterSimulation world, SimulatedHost node, long epoch) =>
        (_world, _node, _process, _epoch) = (world, node, node.Process, epoch);

    /// <summary>
    /// Starts checking that a quorum member keeps a copy of its files if its keys are overwritten. The check ends when the member enters an epoch after
    /// <paramref name="epoch"/>.
    /// </summary>
    public static void Watch(ClusterSimulation world, SimulatedHost node, long epoch)
    {
        var checker = new SetAsideDataFilesChecker(world, node, epoch);
        world.Logged += checker.OnLogged;
        world.Monitoring.Heard += checker.OnHeard;
    }

    private void OnLogged(SimulatedHost host, string line)
    {
        if (host != _node)
        {
            return;
        }

        _isOverwritten |= line.EndsWith("sync: Finished with success", StringComparison.Ordinal);

        // A partial resynchronisation discards none of the node's data, so the node need not keep a copy of its files, and the check can stop.
        if (!_isOverwritten && line.StartsWith("Successful partial resynchronization", StringComparison.Ordinal))
        {
            Stop();
        }
    }

    private void OnHeard(SimulatedHost host, DataNodeInfoReply info)
    {
        if (host != _node || info.Quorum is not { } quorum || quorum.Epoch <= _epoch)
        {
            return;
        }

        Stop();
        if (!_isOverwritten || _node.Process != _process || !EpochGeneration.IsLossAcceptedBetween(_epoch, quorum.Epoch))
        {
            return;
        }

        _world.Count("nodes that were overwritten after an accepted loss");
        if (!_node.Disk.Files.Any(file => file.Path.StartsWith($"{_node.Directory}/{DataFiles.KeptName}/", StringComparison.Ordinal)))
        {
            _world.Fail("accepted loss", $"the keys of {_node} from epoch {_epoch} were overwritten, and it has kept no files aside");
        }
    }

    private void Stop()
    {
        _world.Logged -= OnLogged;
        _world.Monitoring.Heard -= OnHeard;
    }
}
