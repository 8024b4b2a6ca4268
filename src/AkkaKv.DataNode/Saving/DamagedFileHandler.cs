using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Handles damaged data files at the start of a node. If the other quorum members prove that they have every acknowledged write, the node moves its files aside
/// and starts as if it had a new disk: it neither counts towards a majority nor becomes master until it has resynchronised. Otherwise the files stay and the
/// node does not start. A file that needs a missing feature goes the same way, because a changed byte can look like one. Runs outside the keyspace.
/// </summary>
/// <param name="machine">The node's clock, disk and network.</param>
/// <param name="files">The node's data files.</param>
/// <param name="quorum">This node's name and the members of its shard's quorum; null if the shard has no quorum.</param>
/// <param name="shard">Returns the node's current cluster id, shard name and master. May be called on any thread.</param>
/// <param name="others">Asks the other quorum members for their replication state.</param>
/// <param name="log">The log for messages about the damaged files.</param>
internal sealed class DamagedFileHandler(
    MachineServices machine, DataFiles files, QuorumReport? quorum, Func<StartingNodeShardIdentity> shard, PeerReplicationInfoClient others, ILog log)
{
    /// <summary>Moves the damaged data files aside if the shard can do without them.</summary>
    /// <param name="damage">A description of the damage in the data files.</param>
    /// <param name="fault">The kind of damage, with its remedy.</param>
    /// <param name="done">
    /// Called once, on any thread. Its argument is null if the damaged files were moved aside; otherwise it is a message that says why the node cannot start
    /// and what to do.
    /// </param>
    /// <param name="cancellation">Cancelled when the node is stopping.</param>
    public void MoveAside(string damage, DataFileFault fault, Action<string?> done, CancellationToken cancellation)
    {
        if (quorum is null)
        {
            const string Resynchronise = "If this node is a replica and its master has the data, move its data files away and start it again. Otherwise: ";
            done($"{damage}. The files are unchanged. {(fault.IsDamage ? Resynchronise : "")}{fault.Remedy}");
            return;
        }

        log.Warning("{0}. Asking the other data nodes whether the shard has a complete copy.", damage);
        new ShardCompletenessPoller(machine, quorum, shard, others, OnSearched, cancellation).Ask();

        void OnSearched(bool isCopyComplete)
        {
            if (!isCopyComplete)
            {
                done($"{damage}. The files are unchanged, because no master serves, "
                    + "and fewer than a majority of the data nodes report that they have lost no writes. "
                    + $"Start the other data nodes, then this one again. "
                    + (fault.IsDamage ? $"If they have lost their data: {fault.Remedy} Delete quorum.json, too." : $"If they fail, too: {fault.Remedy}"));
                return;
            }

            // Move the damaged files on a worker thread, because this callback runs on a network thread, which must not block on the disk.
            machine.Workers.RunLong("loader", () => done(Move(damage, fault)));
        }
    }

    private string? Move(string damage, DataFileFault fault)
    {
        try
        {
            var kept = files.MoveAside(fault.IsDamage ? $"of damage: {damage}" : $"they cannot be loaded: {damage}", machine.Clock.UtcNow);
            var (adjective, advice) = fault.IsDamage ? ("damaged", "Check the disk, and delete") : ("refused", "Delete");
            log.Warning(
                "The {0} files are moved to {1}, and this node resynchronises from its shard. {2} that directory when it is no longer needed.",
                adjective, kept, advice);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{damage}. The shard has a complete copy, but the files cannot be moved aside: {e.Message}. Repair the disk and start this node again.";
        }
    }
}
