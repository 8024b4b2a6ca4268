namespace AkkaKv.Replication;

/// <summary>
/// Where a data node stands in its shard's quorum: which marks its history has, and whether it still has everything that it ever confirmed. Only then does its word count when
/// it is to be known who has the most.
/// </summary>
/// <remarks>
/// A node that lost something (killed without an append-only file, or its data replaced by those of a server that did not have to have everything) counts again when a master names it in a mark, which that
/// master puts into its stream after the node has come to follow it. An older mark, which a replica meets on its way through the backlog, says nothing about what it lost since.
/// </remarks>
public sealed class QuorumStanding(string name)
{
    private long _offsetMax = long.MaxValue;

    /// <summary>This node among the members: <c>host:port</c>, as others reach it.</summary>
    public string Name { get; } = name;

    /// <summary>The epoch of the last mark in the node's history.</summary>
    public long Epoch { get; private set; }

    /// <summary>Who counts, as the last mark says; empty before the first one.</summary>
    public IReadOnlyList<string> Members { get; private set; } = [];

    /// <summary>Whether it has everything that it ever confirmed.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The number of its present link to a master, chosen at random: a mark that names it is younger than the link.</summary>
    public string Token { get; private set; } = "";

    /// <summary>Whether the shard has a quorum at all, as far as this node knows.</summary>
    public bool IsOn => Members.Count > 0;

    /// <summary>How much the node has.</summary>
    public DataPosition At(long offset) => new(Epoch, Math.Min(offset, _offsetMax));

    /// <summary>The node becomes a master. Until it may put a mark into its stream, nothing else that gets there makes it have more.</summary>
    public void BecomeMaster(long offset) => _offsetMax = offset;

    /// <summary>The node has loaded its data. If its configuration made it a master before that, it has what it loaded, not the nothing that it had then.</summary>
    public void Loaded(long offset)
    {
        if (_offsetMax != long.MaxValue)
            _offsetMax = offset;
    }

    /// <summary>The node goes on in the history of another master.</summary>
    public void Continue() => _offsetMax = long.MaxValue;

    /// <summary>What a file remembers of an earlier life of this node.</summary>
    /// <param name="epoch">The epoch in which the data stand that were loaded; 0 if that is not known.</param>
    /// <param name="members">Who counted.</param>
    /// <param name="isWhole">Whether the data are all that it had.</param>
    public void Restore(long epoch, IReadOnlyList<string> members, bool isWhole) => (Epoch, Members, IsWhole) = (epoch, members, isWhole);

    /// <summary>The node connects to a master; returns what it tells it.</summary>
    public QuorumStatement Introduce(string token, long offset)
    {
        Token = token;
        return new QuorumStatement(Name, At(offset), IsWhole, token);
    }

    /// <summary>The stream has brought a mark.</summary>
    public void Pass(QuorumMark mark)
    {
        (Epoch, Members) = (mark.Epoch, mark.Members);
        IsWhole |= mark.Readmitted.Length > 0 && mark.Readmitted == Token;
    }

    /// <summary>This node is the master, and has put the mark into its stream: whoever may do that has everything.</summary>
    public void Lead(QuorumMark mark)
    {
        (Epoch, Members, IsWhole) = (mark.Epoch, mark.Members, true);
        Continue();
    }

    /// <summary>The data of another server have taken the place of the node's.</summary>
    /// <param name="masterEpoch">The epoch of the master that gave them, and knew that it had everything; 0: nobody knows what they lack.</param>
    /// <param name="members">Who counts in the history of the new data. Empty from Redis or an earlier release, which do not say.</param>
    public void DataReplaced(long masterEpoch, IReadOnlyList<string> members)
    {
        if (members.Count > 0)
            Members = members;
        (Epoch, IsWhole) = (masterEpoch, IsWhole && masterEpoch > 0);
        Continue();
    }
}
