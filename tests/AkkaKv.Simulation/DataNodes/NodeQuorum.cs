using AkkaKv.Replication;
using AkkaKv.Sentinel;

namespace AkkaKv.Simulation.DataNodes;

/// <summary>
/// A node of a shard with a quorum: hosts a <see cref="QuorumStanding"/>, and a <see cref="QuorumLeadership"/> while it is the master, and keeps the answers that have to wait.
/// </summary>
internal sealed class NodeQuorum(World world, DataNode node)
{
    private const long UnknownOutcomeMs = 3_000;

    private WriteLease? _lease;
    private readonly Queue<(long Offset, long Until, Action<string?> Answer)> _held = new();
    private readonly IReadOnlyList<string> _declared = [.. world.Nodes.Select(member => member.Address.ToString())];

    public QuorumStanding Standing { get; } = new(node.Address.ToString());

    /// <summary>Null on a replica.</summary>
    public QuorumLeadership? Leadership { get; private set; }

    /// <summary>Whether this master has everything, so that something may get into its stream.</summary>
    public bool MayAppend => Leadership is { IsMarked: true };

    /// <summary>Whether somebody waits for a majority.</summary>
    public bool OwesAnswers => _held.Count > 0;

    /// <summary>The epoch of the lease that the node holds now; 0: none.</summary>
    private long EpochHeld => Leadership is { } leadership && node.MayWrite ? leadership.Epoch : 0;

    /// <summary>The node has loaded what its disk had. What it was is over, and must not be believed at the next start.</summary>
    public void Restore(QuorumRecord? record, bool isComplete)
    {
        if (record is null)
            return;
        var isThere = node.History.Id == record.Id && node.History.Offset >= record.Offset;
        Standing.Restore(isThere ? record.Epoch : 0, record.Members, isThere && isComplete && record.IsWhole);
        WriteDown(isThere ? record.Offset : node.History.Offset);
        node.Log($"is {(Standing.IsWhole ? "" : "not ")}whole in epoch {Standing.Epoch}");
    }

    /// <summary>What it says to the master that it connects to.</summary>
    public QuorumStatement Introduce() => Standing.Introduce(Convert.ToHexStringLower(node.Random.Bytes(8)), node.History.Offset) with { HasKeys = node.Data.Count > 0 };

    /// <summary>Whoever waits for a majority learns that nobody knows what became of the write.</summary>
    public void GiveUp()
    {
        while (_held.TryDequeue(out var held))
            held.Answer("UNKNOWNOUTCOME The master is another one now.");
    }

    /// <summary>The node is a master now, or none any more.</summary>
    public void RoleChanged()
    {
        GiveUp();
        Leadership = node.IsMaster ? new QuorumLeadership(Standing, _declared) : null;
        if (node.IsMaster)
            Standing.BecomeMaster(node.History.Offset);
    }

    /// <summary>The sentinels have said something about the lease.</summary>
    public void LeaseChanged(WriteLease lease)
    {
        _lease = lease;
        if (Leadership is not { } leadership || !node.MayWrite)
            return;
        if (leadership.Lead(lease.Epoch, lease.IsEstablishedSomewhere(node.MonotonicNow), lease.IsEstablished(node.MonotonicNow)))
            node.DropReplicas();
        Advance();
        if (!leadership.IsToBeEstablished || lease.Establishes)
            return;
        lease.Establishes = true;
        lease.AskSoon(node.MonotonicNow);
    }

    /// <summary>A replica has said something about itself, and is answered.</summary>
    public void Heard(ReplicaHandshake handshake) => handshake.HeardInEpoch = EpochHeld;

    /// <summary>A replica asks for the stream. False: it comes too early.</summary>
    public bool Admits(ReplicaHandshake handshake, SyncDecision decision)
    {
        if (Leadership is not { } leadership)
            return QuorumLeadership.ReplicaAdmits(handshake, decision);
        leadership.HasKeys = node.Data.Count > 0;
        leadership.Hear(handshake, decision, node.History.Offset);
        Advance();
        return leadership.Admits(handshake, decision);
    }

    /// <summary>The stream has brought a mark.</summary>
    public void Pass(QuorumMark mark, long offset)
    {
        Standing.Pass(mark);
        WriteDown(offset);
    }

    /// <summary>The history goes on under another id, and what was written down about it holds for that one.</summary>
    public void HistoryRenamed()
    {
        if (node.Record is { } record)
            node.Record = record with { Id = node.History.Id };
    }

    /// <summary>A master's data have taken the place of the node's.</summary>
    public void DataReplaced(long masterEpoch)
    {
        Standing.DataReplaced(masterEpoch);
        if (!Standing.IsWhole)
            node.Log("is not whole");
        WriteDown(node.History.Offset);
    }

    /// <summary>A replica has confirmed something, or time has passed: puts marks into the stream that are due, and answers who need not wait any longer.</summary>
    public void Advance()
    {
        if (Leadership is not { } leadership)
            return;
        while (leadership.NextMark() is { } mark)
        {
            node.StartBacklog();
            if (!leadership.IsMarked)
                world.Checks.Writes.Leads(node);
            node.AppendToStream(mark.Encode(), isMark: true);
            leadership.Marked(mark, node.History.Offset);
            node.Log($"marks epoch {mark.Epoch}{(mark.Readmitted.Length > 0 ? " and readmits somebody" : "")}");
            WriteDown(node.History.Offset);
        }

        leadership.Count(node.History.Offset);
        Answer(leadership);
    }

    /// <summary>To be called now and then: a master that has less than a member asks to be replaced by it.</summary>
    public void Look()
    {
        Leadership?.Tick(node.MonotonicNow);
        Advance();
        if (Leadership is { EpochNeeded: > 0 and var needed })
            node.AskForEpoch(needed);
        if (Leadership is { IsMarked: false, Superior: not null } && _lease is { } lease)
            world.TellSentinel(node, lease.HandOver() with { LacksData = true });
    }

    /// <summary>Answers when a majority has the stream up to here.</summary>
    public void Hold(Action<string?> answer)
    {
        _held.Enqueue((node.History.Offset, node.MonotonicNow + UnknownOutcomeMs, answer));
        Advance();
    }

    /// <summary>For the trace.</summary>
    public override string ToString() =>
        $", {(Standing.IsWhole ? "" : "not ")}whole in epoch {Standing.Epoch}{(Leadership is { } leadership ? $", leads epoch {leadership.Epoch}{(leadership.IsMarked ? "" : " without a mark")}, superior {leadership.Superior}" : "")}";

    private void Answer(QuorumLeadership leadership)
    {
        while (_held.TryPeek(out var held))
        {
            var isCommitted = leadership.IsServing && leadership.CommittedOffset >= held.Offset;
            if (isCommitted && node.MayWrite)
                _held.Dequeue().Answer(null);
            else if (node.MonotonicNow >= held.Until)
                _held.Dequeue().Answer("UNKNOWNOUTCOME No majority has confirmed the write.");
            else
                return;
        }
    }

    private void WriteDown(long offset) => node.Record = new QuorumRecord(Standing.Epoch, Standing.Members, Standing.IsWhole, node.History.Id, offset);
}

/// <summary>What a node's disk knows about its place in the quorum.</summary>
internal sealed record QuorumRecord(long Epoch, IReadOnlyList<string> Members, bool IsWhole, ReplicationId Id, long Offset);
