using AkkaKv.Protocol;
using AkkaKv.Routing.Clients;
using AkkaKv.Routing.Forwarding;

namespace AkkaKv.Routing.Requests;

/// <summary>
/// <code>
/// Unsent ──► Sent ──► Answered
///   ▲         │ │        ▲
///   │         │ └─► Syncing          the other shards have yet to learn the client's new state
///   └─── Refused, Lost ──┘           <see cref="RequestRecovery"/> decides
/// </code>
/// </summary>
internal enum RequestState
{
    Unsent,
    Sent,
    Syncing,

    /// <summary>The node refused the request without executing it; another master may accept it.</summary>
    Refused,

    /// <summary>The connection ended before the reply.</summary>
    Lost,
    Answered,
}

/// <summary>A client's request from its arrival until its reply has left, or one shard's part of such a request. Instances are reused.</summary>
/// <param name="isForGroups">Whether it keeps a buffer for a <see cref="RequestGroup"/>.</param>
internal sealed class Request(bool isForGroups = false)
{
    public const int NoSlot = -1;
    public const int SeveralSlots = -2;

    /// <summary>The memory of an instance without its buffers' contents; an estimate.</summary>
    public const int Overhead = 256;

    /// <summary>Incremented at each reuse of this instance.</summary>
    public int Generation { get; private set; }

    public Request? Next { get; set; }

    /// <summary>The request in RESP.</summary>
    public ByteBuffer Bytes { get; } = new(isForGroups ? RequestGroup.BytesMax : ByteBuffer.UsualKeptMax);

    /// <summary>The number of client requests that this represents: one, or the size of a <see cref="RequestGroup"/>.</summary>
    public int Count { get; set; } = 1;

    public bool IsForGroups => isForGroups;

    /// <summary>The memory counted for the request, without its reply. A group's buffer may be much larger than its content.</summary>
    public int HeldBytes => (isForGroups ? Bytes.Array.Length : Bytes.Length) + (Count * Overhead);

    /// <summary>Its reply, unless that went straight to the client.</summary>
    public ByteBuffer Reply { get; } = new();

    public RoutedCommand Command { get; set; } = RoutedCommand.Unknown;

    public RequestState State { get; set; }

    /// <summary>The slot of its keys, <see cref="NoSlot"/> or <see cref="SeveralSlots"/>.</summary>
    public int Slot { get; set; }

    public long ArrivedAtNanoseconds { get; set; }

    /// <summary>The lane on which the request was last sent.</summary>
    public ShardLane? Lane { get; set; }

    /// <summary>Whether <see cref="RequestPlanner"/> has processed the request. Stays set on a retry.</summary>
    public bool IsPlanned { get; set; }

    /// <summary>CLIENT REPLY suppresses the reply.</summary>
    public bool IsMuted { get; set; }

    /// <summary>CLIENT CACHING was given for it.</summary>
    public bool HasCaching { get; set; }

    /// <summary>The request may block at the master until its own timeout.</summary>
    public bool Blocks { get; set; }

    /// <summary>A part of its reply has gone to the client already.</summary>
    public bool IsStreaming { get; set; }

    /// <summary>How many RESP values of its reply are still to come.</summary>
    public int FramesLeft { get; set; }

    /// <summary>The transaction that the request belongs to, from MULTI to EXEC.</summary>
    public RoutedTransaction? Transaction { get; set; }

    /// <summary>The request's byte offset in its transaction.</summary>
    public int TransactionOffset { get; set; }

    /// <summary>Rarely needed state; null until one of its properties is set.</summary>
    public RequestDetails? Details { get; private set; }

    /// <summary>The client's request that this is a part of, or itself.</summary>
    public Request Root => Details?.Whole ?? this;

    /// <summary>Whether the request is queued in a transaction until EXEC.</summary>
    public bool IsQueued => Transaction is not null && Command.Action != Commands.Table.RouterAction.Exec;

    public RequestDetails EnsureDetails() => Details ??= new RequestDetails();

    public void Clear()
    {
        Bytes.Clear();
        Reply.Clear();
        Generation++;
        Count = 1;
        (Next, Lane, Transaction, Details, State) = (null, null, null, null, RequestState.Unsent);
        IsPlanned = IsMuted = HasCaching = Blocks = IsStreaming = false;
    }
}

/// <summary>The state of a <see cref="Request"/> that plain requests do not need.</summary>
internal sealed class RequestDetails
{
    /// <summary>Messages that must reach the client after the reply.</summary>
    public ByteBuffer? Pushes { get; set; }

    /// <summary>For a fan-out request: its part for each shard.</summary>
    public List<Request>? Parts { get; set; }

    /// <summary>For a part: the client's whole request.</summary>
    public Request? Whole { get; set; }

    /// <summary>For a part: the indexes of its keys in the whole request.</summary>
    public List<int>? KeyIndexes { get; set; }

    /// <summary>The <see cref="Masters.ShardTable.Version"/> by which the parts were made.</summary>
    public long PartsVersion { get; set; }

    public Merging.ShardCursor? Cursor { get; set; }

    /// <summary>For a request that is sent in several rounds: its progress.</summary>
    public Searching.MultiRoundRequest? Rounds { get; set; }

    /// <summary>For a part: its bytes that count towards the client's memory.</summary>
    public int CountedBytes { get; set; }

    /// <summary>Whether the user's rights were checked ahead.</summary>
    public bool IsChecked { get; set; }

    public long? FirstRefusedAtMs { get; set; }

    /// <summary>When a blocking request was last sent.</summary>
    public long? SentAtMs { get; set; }

    public int TimesLost { get; set; }

    /// <summary>The deadline of a blocking request; null until it is sent.</summary>
    public long? WaitsUntilMs { get; set; }

    /// <summary>XREAD with the ids that its <c>$</c> meant when it was first sent; null if they are not known.</summary>
    public OwnedArguments? Resolved { get; set; }
}
