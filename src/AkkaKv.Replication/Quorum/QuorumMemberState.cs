namespace AkkaKv.Replication;

/// <summary>
/// A data node's state as a quorum member: the last mark in its history, and whether it still has every write that it confirmed. Only then does its vote count
/// when a master determines which node has the most data.
/// </summary>
/// <remarks>
/// A node may lose confirmed writes when it is killed without an append-only file, or when its data are replaced by those of a server that is not proven
/// complete. It counts again when a master names it in a mark appended after the node attached. An older mark, which the replica reads from the backlog, proves
/// nothing about later losses.
/// </remarks>
public sealed class QuorumMemberState(string name)
{
    private long _offsetMax = long.MaxValue;

    /// <summary>This node's name in the quorum's member list: <c>host:port</c>, as other nodes reach it.</summary>
    public string Name { get; } = name;

    /// <summary>The epoch of the last quorum mark in the node's replication history.</summary>
    public long Epoch { get; private set; }

    /// <summary>The quorum's members according to the last quorum mark; empty before the first mark.</summary>
    public IReadOnlyList<string> Members { get; private set; } = [];

    /// <summary>Whether the node has every write that it ever confirmed.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>
    /// A random id of the node's current link to a master. A quorum mark that contains this id must have been written after the link was made.
    /// </summary>
    public string Token { get; private set; } = "";

    /// <summary>Whether the shard has a quorum at all, as far as this node knows.</summary>
    public bool IsOn => Members.Count > 0;

    /// <summary>The node's data position at a replication offset.</summary>
    public DataPosition At(long offset) => new(Epoch, Math.Min(offset, _offsetMax));

    /// <summary>
    /// Freezes the reported offset when the node becomes a master. Until it may append a mark, other bytes in its stream do not advance its position.
    /// </summary>
    public void BecomeMaster(long offset) => _offsetMax = offset;

    /// <summary>
    /// Called when the data are loaded. If the configuration made the node a master before that, its frozen offset is updated from the empty state to the
    /// loaded one.
    /// </summary>
    public void Loaded(long offset)
    {
        if (_offsetMax != long.MaxValue)
        {
            _offsetMax = offset;
        }
    }

    /// <summary>Unfreezes the reported offset, because the node now continues a master's history.</summary>
    public void Continue() => _offsetMax = long.MaxValue;

    /// <summary>Restores the state saved before the node's restart.</summary>
    /// <param name="epoch">The epoch of the loaded data; 0 if unknown.</param>
    /// <param name="members">The quorum's members as saved before the restart.</param>
    /// <param name="isWhole">Whether the loaded data include every write that the node confirmed.</param>
    public void Restore(long epoch, IReadOnlyList<string> members, bool isWhole) => (Epoch, Members, IsWhole) = (epoch, members, isWhole);

    /// <summary>Stores the token of a new link, and returns the state to report to the master.</summary>
    public QuorumMemberHello Introduce(string token, long offset)
    {
        Token = token;
        return new QuorumMemberHello(Name, At(offset), IsWhole, token);
    }

    /// <summary>Applies a quorum mark received in the replication stream.</summary>
    public void ApplyMark(QuorumMark mark)
    {
        (Epoch, Members) = (mark.Epoch, mark.Members);
        IsWhole |= mark.Readmitted.Length > 0 && mark.Readmitted == Token;
    }

    /// <summary>Applies a mark that this node has appended as the master. A node that may do so has every acknowledged write.</summary>
    public void Lead(QuorumMark mark)
    {
        (Epoch, Members, IsWhole) = (mark.Epoch, mark.Members, true);
        Continue();
    }

    /// <summary>A full resynchronisation has replaced the node's data.</summary>
    /// <param name="masterEpoch">The epoch of the master that sent the data and had every acknowledged write; 0 if the data have no such guarantee.</param>
    /// <param name="members">The members in the history of the new data. Empty from Redis or an earlier release, which do not send them.</param>
    public void DataReplaced(long masterEpoch, IReadOnlyList<string> members)
    {
        if (members.Count > 0)
        {
            Members = members;
        }

        (Epoch, IsWhole) = (masterEpoch, IsWhole && masterEpoch > 0);
        Continue();
    }
}
