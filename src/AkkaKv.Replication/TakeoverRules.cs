namespace AkkaKv.Replication;

/// <summary>
/// Decides whether a replica accepts the master role in a planned failover (PSYNC … FAILOVER). A Redis replica accepts even if it lacks data. An AkkaKv replica
/// first checks that it has caught up, because restarting from an older file may have lost writes that it had confirmed. The check is skipped if the master is
/// not an AkkaKv node, or if FORCE was given without quorum writes.
/// </summary>
public static class TakeoverRules
{
    /// <summary>
    /// Decides whether this replica accepts the master role offered by PSYNC FAILOVER. Returns null if it does, or else the error to send to the master.
    /// </summary>
    /// <param name="isMaster">Whether this node is a master.</param>
    /// <param name="wasInStep">Whether the replication link has been up at any time since this node began to follow its master.</param>
    /// <param name="history">This node's replication history.</param>
    /// <param name="asked">The replication id that the master sent in PSYNC FAILOVER.</param>
    /// <param name="offset">The master's offset.</param>
    /// <param name="asking">The REPLCONF options that the master sent before PSYNC FAILOVER.</param>
    public static string? Refusal(bool isMaster, bool wasInStep, ReplicationHistory history, ReplicationId asked, long offset, ReplicaHandshake asking)
    {
        if (isMaster)
        {
            return "ERR PSYNC FAILOVER can't be sent to a master.";
        }

        if (asked != history.Id)
        {
            return "ERR PSYNC FAILOVER replid must match my replid.";
        }

        if (!wasInStep)
        {
            return "ERR PSYNC FAILOVER refused: this replica has not yet synchronised with its current master.";
        }

        // With quorum writes, a replica that is behind refuses to take over even if FORCE was given. Otherwise the old master would resync from it and lose
        // writes.
        return (asking.RequiresLosslessFailover || asking.Member is not null) && offset > history.Offset
            ? $"ERR PSYNC FAILOVER refused: this replica lacks {offset - history.Offset} bytes of the stream."
            : null;
    }
}
