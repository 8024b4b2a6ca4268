using System.Globalization;

namespace AkkaKv.Replication;

/// <summary>Decides when a quorum member lets a full resynchronisation replace its keys, and when it keeps a copy of them first.</summary>
public static class FullSyncOverwriteRules
{
    /// <summary>The reason why this replica refuses to let a full resynchronisation replace its data; null if it accepts.</summary>
    /// <param name="own">The node's member state; null if it is not a member of a quorum.</param>
    /// <param name="master">The position of the master's snapshot. The epoch is 0 if the master leads no quorum.</param>
    public static string? Refusal(QuorumMemberHello? own, EpochAndOffset master)
    {
        // Accept the resynchronisation if the master's epoch and offset are not behind this node's. A master that leads the quorum has every acknowledged write
        // of earlier epochs, and every write of its own epoch.
        if (own is not { HasKeys: true, Position: { Epoch: > 0 } position } || master >= position)
        {
            return null;
        }

        var other = master.Epoch == 0 ? "leads no quorum" : string.Create(CultureInfo.InvariantCulture, $"is at epoch {master.Epoch}, offset {master.Offset}");
        return string.Create(CultureInfo.InvariantCulture,
            $"Full resynchronisation refused: this node has data up to epoch {position.Epoch}, offset {position.Offset}, and the master {other}. ")
            + "To let the node with the most data lead, see SENTINEL ACCEPT-DATA-LOSS <master-name> DRYRUN. "
            + "To discard this node's data, stop it and move its files away.";
    }

    /// <summary>Whether the node's keys may include acknowledged writes that the master's snapshot lacks.</summary>
    /// <param name="own">This node's state as a quorum member.</param>
    /// <param name="masterEpoch">The master's epoch; 0 if it leads no quorum.</param>
    /// <param name="isSameHistory">Whether this node and the master have the same replication id.</param>
    public static bool MayLoseWrites(QuorumMemberState own, long masterEpoch, bool isSameHistory)
    {
        if (masterEpoch == 0)
        {
            return own.Epoch > 0;
        }

        if (EpochGeneration.IsLossAcceptedBetween(own.Epoch, masterEpoch))
        {
            return true;
        }

        // This node has never received an epoch from a master, so its keys were never protected by a quorum. Report that they may be lost only if the node does
        // not know of any quorum members either.
        if (own.Epoch == 0)
        {
            return !own.IsQuorumEnabled;
        }

        // If the master's epoch is not newer and its replication id differs, the shard's quorum may have been initialised from scratch a second time, so the
        // master may lack this node's writes.
        return masterEpoch <= own.Epoch && !isSameHistory;
    }
}
