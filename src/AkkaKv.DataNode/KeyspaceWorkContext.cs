using System.Runtime.CompilerServices;
using AkkaKv.DataNode.CrossShard;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Engine;
using AkkaKv.Network;
using AkkaKv.Network.Channels;
using AkkaKv.Platform;

namespace AkkaKv.DataNode;

/// <summary>The context that the keyspace actor passes to the work it executes; valid only while that work runs.</summary>
internal sealed class KeyspaceWorkContext(CommandEngine engine, ReplyDurabilityGate commits, WriteFence? fence, MachineServices machine)
{
    private const long TimeAgeMaxNanoseconds = 1_000_000;

    private readonly List<ReplyingConnection> _withOutput = [];
    private readonly IClock _clock = machine.Clock;
    private readonly KeyspaceMessageTimer _duration = new(engine, machine.Clock, machine.Process);
    private ClockJumpDetector _comparison;
    private long _timeReadAtNanoseconds;
    private long _changesAtBegin;
    private long _positionAtBegin;

    /// <summary>The command engine that operates on the node's data.</summary>
    public CommandEngine Engine { get; } = engine;

    /// <summary>The gate that delays replies to clients until their writes are durable.</summary>
    public ReplyDurabilityGate Commits { get; } = commits;

    /// <summary>The records of replies that wait in <see cref="Commits"/>.</summary>
    public HeldReplyBatchPool HeldBatches { get; } = new();

    /// <summary>The clients' output buffer limits.</summary>
    public OutputBufferLimitCache Limits { get; } = new(engine.Settings);

    /// <summary>Clients that exceed their soft output buffer limit.</summary>
    public ClientsOverSoftOutputLimit Lagging { get; } = new();

    /// <inheritdoc cref="DataNodeContext.Reserved"/>
    public IMailbox? Reserved { get; init; }

    /// <inheritdoc cref="DataNodeCompositionRoot.Peers"/>
    public ShardPeers? Peers { get; init; }

    /// <summary>How long the running item of the <see cref="ReservedWorkQueue"/> may take; 0 for any other message.</summary>
    public long EarnedNanoseconds { get; set; }

    /// <summary>The time at which the keyspace handles its current message, in Unix milliseconds.</summary>
    public long NowMs { get; private set; }

    /// <summary>Whether the keyspace is handling a message. Safe from any thread.</summary>
    public bool IsUnderWay { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Whether output waits for <see cref="SendOutputs"/>.</summary>
    public bool HasOutputs => _withOutput.Count > 0;

    /// <summary>Measures the keyspace's waits for the disk; null if they are not measured.</summary>
    public KeyspaceDisk? Disk { get; } = machine.Disk as KeyspaceDisk;

    /// <summary>Called before the keyspace handles a message.</summary>
    public void Begin()
    {
        IsUnderWay = true;
        Disk?.KeyspaceThread = Environment.CurrentManagedThreadId;
        ReadTime(_duration.Begin());
        _changesAtBegin = Engine.Propagation.Changes;
        _positionAtBegin = Commits.WriteOffset;
    }

    /// <summary>
    /// Refreshes <see cref="NowMs"/> between two requests of a batch if slow commands have made it stale. With a stale time, a key with a short TTL, such as a
    /// lock, could be expired as soon as it is set.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void RefreshTime()
    {
        if (Engine.CommandEndedAtNanoseconds - _timeReadAtNanoseconds >= TimeAgeMaxNanoseconds)
        {
            ReadTime(Engine.CommandEndedAtNanoseconds);
        }
    }

    private void ReadTime(long nanoseconds)
    {
        _timeReadAtNanoseconds = nanoseconds;
        NowMs = _clock.UnixMs();
        if (_comparison.Compare(NowMs, _clock.MonotonicMs) is not 0 and var change)
        {
            Engine.Housekeeping.ClockWasSet(change);
        }
    }

    /// <summary>
    /// Whether the node may acknowledge the writes that it executed while handling the current keyspace message. False if its lease expired meanwhile, during a
    /// slow command or a process pause, because another master may have taken over and the writes would be lost. With a quorum, <see cref="Commits"/> instead
    /// delays the replies until the next lease.
    /// </summary>
    public bool MayAnswer() => Engine.Propagation.Changes == _changesAtBegin || MayAnswerLate();

    /// <summary>
    /// Whether this node may still acknowledge writes that it executed while handling an earlier message. False if its write lease has expired since; see
    /// <see cref="MayAnswer"/>.
    /// </summary>
    public bool MayAnswerLate() => fence is null || Commits.Quorum is { IsOn: true } || Engine.Replication.IsReplica || fence.Holds();

    /// <summary>
    /// Called before this node stops being the master of its quorum. Replies that are already buffered will report success only if a majority of the data nodes
    /// has the writes.
    /// </summary>
    public void GiveUpQuorum()
    {
        Commits.GiveUpQuorum();
        if (Commits.Quorum is not { HoldsReplies: true })
        {
            return;
        }

        if (Engine.Unconfirmed is { } changes)
        {
            changes.Confirm(Commits.Quorum.AnswerableOffset);
            changes.AreInDoubt |= !changes.IsEmpty;
        }

        foreach (var session in Engine.Sessions.All)
        {
            (session.Host as ReplyingConnection)?.MarkOutputInDoubt();
        }
    }

    /// <summary>Schedules a send after the current keyspace message, for output that the connection's own requests did not cause.</summary>
    public void SendAtEnd(ReplyingConnection connection) => _withOutput.Add(connection);

    /// <summary>
    /// Called after the keyspace has handled a message. Sends the output that clients did not cause by their own requests, with one send per connection.
    /// </summary>
    public void End()
    {
        if (Engine.Unconfirmed is { IsEmpty: false } changes)
        {
            changes.Confirm(Commits.Quorum!.AnswerableOffset);
        }

        if (Engine.Unconfirmed is { AreInDoubt: true } && (Engine.Replication.IsReplica ? Engine.Replication.IsMasterLinkUp : Commits.Quorum!.ServesByLease))
        {
            Engine.Unconfirmed.AreInDoubt = false;
        }

        SendOutputs();
        _duration.End();
        Disk?.KeyspaceThread = 0;
        IsUnderWay = false;
    }

    /// <summary>Sends the pending output that clients did not cause by their own requests, such as replies to blocked clients.</summary>
    public void SendOutputs()
    {
        if (_withOutput.Count == 0)
        {
            return;
        }

        // A client blocked on a pop is answered during another client's request, so its reply must wait until the removal of the element is durable.
        var isAfterWrite = Commits.HasWrittenSince(_positionAtBegin);
        using var batch = ChannelSendBatch.Begin(keepsOrder: true);
        foreach (var connection in _withOutput)
        {
            if (connection.MayAnswer(this))
            {
                connection.SendOutput(isAfterWrite, isAboutData: true);
            }
            else
            {
                connection.Close();
            }
        }

        _withOutput.Clear();
    }
}
