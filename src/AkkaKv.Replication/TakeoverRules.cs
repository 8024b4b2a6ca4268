namespace AkkaKv.Replication;

/// <summary>
/// Decides whether a replica accepts the role that its master hands over (PSYNC … FAILOVER). A Redis replica accepts whatever data it has. Ours checks its
/// offset if the master is an AkkaKv node and FORCE was not given, because a restart from an older file may have lost writes that it had confirmed.
/// </summary>
public static class TakeoverRules
{
    /// <summary>The error to send the master if the replica refuses; null if it takes over.</summary>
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

        // With a quorum even FORCE must not lose writes: the master's data would be replaced by those of a node that lacks some of them.
        return (asking.RequiresLosslessFailover || asking.Member is not null) && offset > history.Offset
            ? $"ERR PSYNC FAILOVER refused: this replica lacks {offset - history.Offset} bytes of the stream."
            : null;
    }
}
