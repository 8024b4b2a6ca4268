using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Forwarding;
using AkkaKv.Router.Masters;

namespace AkkaKv.Router.Requests;

/// <summary>
/// The states of a client's request in the router.
/// <code>
/// Unsent ──► Sent ──► Answered
///   ▲         │ │        ▲
///   │         │ └─► Syncing          the other shards have yet to learn the client's new state
///   └─── Refused, Lost ──┘           <see cref="RequestRetryHandler"/> decides
/// </code>
/// </summary>
internal enum RequestState
{
    Unsent,
    Sent,
    Syncing,

    /// <summary>The node refused the request without executing it; another master may accept it.</summary>
    Refused,

    /// <summary>The connection to the master ended before the request's reply arrived.</summary>
    Lost,
    Answered,
}

/// <summary>
/// A client's request while the router handles it, from its arrival until its reply is sent, or one shard's part of such a request. Instances are reused.
/// </summary>
/// <param name="isForGroups">Whether the request object keeps a buffer large enough for a <see cref="PipelinedRequestGroup"/>.</param>
internal sealed class RoutedRequest(bool isForGroups = false) : AwaitedRequest
{
    public const int NoSlot = -1;
    public const int SeveralSlots = -2;

    /// <summary>The estimated memory of a request object in bytes, without its buffers' contents.</summary>
    public const int Overhead = 256;

    /// <summary>Incremented each time the pooled request object is reused.</summary>
    public int Generation { get; private set; }

    public RoutedRequest? Next { get; set; }

    /// <summary>The request's bytes, encoded in RESP.</summary>
    public ByteBuffer Bytes { get; } = new(isForGroups ? PipelinedRequestGroup.BytesMax : ByteBuffer.UsualKeptMax);

    public bool IsForGroups => isForGroups;

    /// <summary>
    /// The bytes of memory accounted to the request, excluding its reply. For a group of pipelined requests the whole buffer counts, because it may be much
    /// larger than its content.
    /// </summary>
    public int HeldBytes => (isForGroups ? Bytes.Array.Length : Bytes.Length) + (Count * Overhead);

    /// <summary>The request's buffered reply; empty if the reply went straight to the client.</summary>
    public ByteBuffer Reply { get; } = new();

    /// <summary>The kind of the complete <see cref="Reply"/>. Decisions read this, and never the reply's words.</summary>
    public ErrorKind Error { get; set; }

    public RoutedCommand Command { get; set; } = RoutedCommand.Unknown;

    public RequestState State { get; set; }

    /// <summary>The hash slot of the request's keys, <see cref="NoSlot"/> or <see cref="SeveralSlots"/>.</summary>
    public int Slot { get; set; }

    /// <summary>Whether <see cref="Slot"/> was not looked up, because one shard had all slots when the request arrived.</summary>
    public bool LacksSlot { get; set; }

    /// <summary>The slot that decides where the request is sent whole; negative if there is none.</summary>
    public int FirstSlot => Details?.Slots?[0] ?? Slot;

    public long ArrivedAtNanoseconds { get; set; }

    /// <summary>The client's route to the shard to which the request was last sent.</summary>
    public ClientShardRoute? ShardRoute { get; set; }

    /// <summary>Whether <see cref="RequestPlanner"/> has processed the request. Stays set on a retry.</summary>
    public bool IsPlanned { get; set; }

    /// <summary>Whether the client has turned off this request's reply with CLIENT REPLY.</summary>
    public bool IsMuted { get; set; }

    /// <summary>Whether CLIENT CACHING was given for this request.</summary>
    public bool HasCaching { get; set; }

    /// <summary>What the router knew of the request's scripts when it last sent it.</summary>
    public ScriptReach Reach { get; set; }

    /// <summary>The transaction that the request belongs to, from MULTI to EXEC.</summary>
    public RoutedTransaction? Transaction { get; set; }

    /// <summary>The request's byte offset in its transaction.</summary>
    public int TransactionOffset { get; set; }

    /// <summary>The request's rarely needed state; null until one of its properties is set.</summary>
    public RarelyUsedRequestFields? Details { get; private set; }

    /// <summary>If this is a per-shard sub-request, the client request that it was split from; otherwise this request itself.</summary>
    public RoutedRequest Root => Details?.Whole ?? this;

    /// <summary>Whether the request is queued in a transaction until EXEC.</summary>
    public bool IsQueued => Transaction is not null && Command.Action != RouterAction.Exec;

    /// <summary>Whether the request is an EXEC whose transaction a master has discarded.</summary>
    public bool IsAborted => Command.Action == RouterAction.Exec && Error is ErrorKind.Aborted or ErrorKind.NotServing;

    /// <summary>
    /// Whether executing the request may change something. At a shard that hides failovers, unanswered administration that is safe to repeat counts as a read.
    /// </summary>
    public bool MayWrite => Transaction is { } transaction
        ? !IsQueued && (transaction.Effects & ~RequestRetrySafety.Reads) != 0
        : Command.MayWrite
            && this is not { Command.IsRepeatableAdministration: true, State: not RequestState.Answered, ShardRoute.Shard.Registration.Id: not 0 };

    public override bool IsRecoverable => Transaction is { } transaction
        ? transaction.IsRecorded && !IsQueued && (MayWrite || transaction.StateChanges is not null)
        : Command.IsRecoverable;

    public override bool HasUnknownCommand => Command == RoutedCommand.Unknown || Transaction is { HasUnknownCommand: true };

    public override long ArrivedAtMs => Root.ArrivedAtNanoseconds / 1_000_000;

    public override IReplyReceiver Receiver => ShardRoute!.Client.Receiver;

    public RarelyUsedRequestFields EnsureDetails() => Details ??= new RarelyUsedRequestFields();

    public void Clear()
    {
        Bytes.Clear();
        Reply.Clear();
        Generation++;
        (Count, Reach, Error) = (1, ScriptReach.OwnShard, ErrorKind.None);
        (Next, ShardRoute, Transaction, Details, State) = (null, null, null, null, RequestState.Unsent);
        LacksSlot = IsPlanned = IsMuted = HasCaching = Blocks = IsStreaming = HadNoEffect = HasBlockedMaster = false;
    }
}

/// <summary>The rarely needed state of a <see cref="RoutedRequest"/>, such as that of a request that blocks or is split over several shards.</summary>
internal sealed class RarelyUsedRequestFields
{
    /// <summary>Push messages that are buffered until this request's reply has been sent to the client.</summary>
    public ByteBuffer? Pushes { get; set; }

    /// <summary>For a request with keys in several slots that goes whole to the master of the first: those slots.</summary>
    public List<int>? Slots { get; set; }

    /// <summary>Whether such a request may need other shards too, by the slot map with which it is being sent.</summary>
    public bool MaySpanShards { get; set; }

    /// <summary>Whether such a request has yet to fail as one of the <see cref="UnlockedReads"/>.</summary>
    public bool MayReadUnlocked { get; set; }

    /// <summary>When it was sent as one, or earlier.</summary>
    public long UnlockedSinceNanoseconds { get; set; }

    /// <summary>Whether a bundle that began with this request has failed without locks.</summary>
    public bool NeedsLocks { get; set; }

    /// <summary>Whether the request was in a bundle that was refused, and joins no other.</summary>
    public bool GoesSingly { get; set; }

    /// <summary>For a fan-out request: its part for each shard.</summary>
    public List<RoutedRequest>? Parts { get; set; }

    /// <summary>For one shard's part of a fan-out request: the client's whole request.</summary>
    public RoutedRequest? Whole { get; set; }

    /// <summary>For one shard's part of a fan-out request: the indexes of the part's keys in the whole request.</summary>
    public List<int>? KeyIndexes { get; set; }

    /// <summary>
    /// The <see cref="ShardRoutingTable.Version"/> of the routing table that was used to split the request into per-shard sub-requests.
    /// </summary>
    public long PartsVersion { get; set; }

    /// <summary>The progress of a request that needs several round trips to the shards.</summary>
    public IRequestRounds? Rounds { get; set; }

    /// <summary>For a sub-request sent to one shard: its size in bytes, as counted in the client's memory usage.</summary>
    public int CountedBytes { get; set; }

    /// <summary>Whether a master has already checked the user's ACL rights for the request.</summary>
    public bool IsChecked { get; set; }

    public long? FirstRefusedAtMs { get; set; }

    public long? LastRefusedAtMs { get; set; }

    /// <summary>When a blocking request was last sent.</summary>
    public long? SentAtMs { get; set; }

    public int TimesLost { get; set; }

    /// <summary>For an EXEC whose reply was lost: the run id of the master that it was sent to.</summary>
    public string? LostAtRunId { get; set; }

    /// <summary>The deadline of a blocking request; null until it is sent.</summary>
    public long? WaitsUntilMs { get; set; }

    /// <summary>
    /// A copy of the XREAD request in which each <c>$</c> is replaced by the stream id that it stood for when the request was first sent; null if those ids are
    /// not known.
    /// </summary>
    public OwnedRequestArguments? Resolved { get; set; }
}
