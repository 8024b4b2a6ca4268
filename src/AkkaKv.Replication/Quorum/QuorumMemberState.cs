namespace AkkaKv.Replication;

/// <summary>
/// A data node's state as a quorum member: the epoch and member list last announced in its replication stream, and whether it still has every write that it
/// confirmed. When a master determines which node has the most data, a node that may have lost confirmed writes has no vote.
/// </summary>
/// <remarks>
/// A node may lose writes that it has confirmed if it is killed without an append-only file, or if it resynchronises from a server that is not proven to have
/// all acknowledged writes. Its vote counts again once a master readmits it with a <see cref="QuorumEpochMarker"/> appended to the replication stream after the
/// node connected. An older marker read from the backlog does not readmit it, because the loss may have happened since.
/// </remarks>
public sealed class QuorumMemberState(string name)
{
    /// <summary>Caps the reported offset, from the promotion until the first own marker or a resynchronisation. At other times there is no cap.</summary>
    private long _offsetMax = long.MaxValue;

    /// <summary>This node's name in the quorum's member list: <c>host:port</c>, as other nodes reach it.</summary>
    public string Name { get; } = name;

    /// <summary>The epoch that a master last announced in the node's replication history.</summary>
    public long Epoch { get; private set; }

    /// <summary>The quorum's members as a master last announced them in the replication stream; empty before the first announcement.</summary>
    public IReadOnlyList<string> Members { get; private set; } = [];

    /// <summary>Whether the node has every write that it ever confirmed.</summary>
    public bool HasAllConfirmedWrites { get; private set; }

    /// <summary>
    /// If a loss of power is the only reason why the node may lack writes: the Unix time in seconds before which it has all that it confirmed. Otherwise null.
    /// </summary>
    public long? CompleteUntil { get => HasAllConfirmedWrites ? null : field; set; }

    /// <summary>Whether the shard may go on without an operator while this node has a <see cref="CompleteUntil"/>.</summary>
    public bool ResumesAfterPowerLoss { get; init; }

    /// <summary>The last loss of power after which the shard went on by itself; null if the node knows of none.</summary>
    public PowerLoss? LastPowerLoss { get; set; }

    /// <summary>
    /// A random id of the node's current link to a master. A record in the replication stream that contains this id must have been written after the link was
    /// made.
    /// </summary>
    public string Token { get; private set; } = "";

    /// <summary>Whether the shard has a quorum at all, as far as this node knows.</summary>
    public bool IsQuorumEnabled => Members.Count > 0;

    /// <summary>
    /// Returns the node's epoch paired with a replication offset, for comparing which node has the most data. The offset is capped at the one that was frozen
    /// when the node became master.
    /// </summary>
    public EpochAndOffset At(long offset) => new(Epoch, Math.Min(offset, _offsetMax));

    /// <summary>
    /// Freezes the replication offset that the node reports, when the node becomes a master. Otherwise bytes that it appends to its replication stream before
    /// announcing its epoch would make it appear to have more data than other members.
    /// </summary>
    public void BecomeMaster(long offset) => _offsetMax = offset;

    /// <summary>
    /// Called when the node has loaded its data. A node configured as a master froze its reported replication offset before loading, so the frozen value is now
    /// replaced with the offset of the loaded data.
    /// </summary>
    public void Loaded(long offset)
    {
        if (_offsetMax != long.MaxValue)
        {
            _offsetMax = offset;
        }
    }

    /// <summary>
    /// Unfreezes the replication offset that the node reports, which was frozen when it became master. Called when the node has announced its own epoch or has
    /// resynchronised from another master.
    /// </summary>
    public void Continue() => _offsetMax = long.MaxValue;

    /// <summary>Restores the state saved before the node's restart.</summary>
    /// <param name="epoch">The epoch of the loaded data; 0 if unknown.</param>
    /// <param name="members">The quorum's members as saved before the restart.</param>
    /// <param name="isWhole">Whether the loaded data include every write that the node confirmed.</param>
    public void Restore(long epoch, IReadOnlyList<string> members, bool isWhole) => (Epoch, Members, HasAllConfirmedWrites) = (epoch, members, isWhole);

    /// <summary>Stores the random id of a new link to a master, and returns the quorum member state to report to that master.</summary>
    public QuorumMemberHello CreateHello(string token, long offset)
    {
        Token = token;
        return new QuorumMemberHello(Name, At(offset), HasAllConfirmedWrites, token) { CompleteUntil = ResumesAfterPowerLoss ? CompleteUntil : null };
    }

    /// <summary>Applies a master's announcement of its epoch and the quorum's members, received in the replication stream.</summary>
    public void ApplyMark(QuorumEpochMarker mark)
    {
        (Epoch, Members) = (mark.Epoch, mark.Members);
        LastPowerLoss = mark.PowerLoss ?? LastPowerLoss;
        HasAllConfirmedWrites |= mark.Readmitted.Length > 0 && mark.Readmitted == Token;
    }

    /// <summary>
    /// Applies the epoch announcement that this node, as master, has appended to the replication stream. A master may announce an epoch only if it has every
    /// acknowledged write, so the node now counts as having lost none.
    /// </summary>
    public void ApplyOwnMark(QuorumEpochMarker mark)
    {
        (Epoch, Members, HasAllConfirmedWrites) = (mark.Epoch, mark.Members, true);
        LastPowerLoss = mark.PowerLoss;
        Continue();
    }

    /// <summary>Updates the node's quorum state after a full resynchronisation has replaced its data.</summary>
    /// <param name="masterEpoch">The epoch of the master that sent the data and had every acknowledged write; 0 if the data have no such guarantee.</param>
    /// <param name="members">
    /// The quorum members recorded in the new data's replication history. Empty if the master is Redis or an earlier AkkaKv release, which do not send them.
    /// </param>
    public void DataReplaced(long masterEpoch, IReadOnlyList<string> members)
    {
        if (members.Count > 0)
        {
            Members = members;
        }

        CompleteUntil = masterEpoch > 0 ? CompleteUntil : null;
        (Epoch, HasAllConfirmedWrites) = (masterEpoch, HasAllConfirmedWrites && masterEpoch > 0);
        Continue();
    }
}
