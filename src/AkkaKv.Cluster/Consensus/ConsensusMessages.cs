namespace AkkaKv.Cluster.Consensus;

/// <summary>A Paxos ballot: identifies one sentinel's attempt to choose a value. The higher ballot wins.</summary>
/// <param name="Number">The ballot number. A proposing sentinel picks one that is higher than any it has seen.</param>
/// <param name="Proposer">The proposing sentinel's id, so that no two sentinels have the same ballot.</param>
public readonly record struct Ballot(long Number, string Proposer) : IComparable<Ballot>
{
    /// <summary>Returns the same proposer's next Paxos ballot, whose number is one higher.</summary>
    public Ballot Following() => this with { Number = Number + 1 };

    /// <summary>The ballot that is lower than all real ballots.</summary>
    public static readonly Ballot None = new(0, "");

    /// <inheritdoc/>
    public int CompareTo(Ballot other) => Number != other.Number ? Number.CompareTo(other.Number) : string.CompareOrdinal(Proposer, other.Proposer);

    /// <summary>Whether the left ballot is lower.</summary>
    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    /// <summary>Whether the left ballot is higher.</summary>
    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;
}

/// <summary>A message between sentinels about one agreed value, the slot map or the catalog. Delivered at most once and in any order.</summary>
/// <param name="SenderId">The id of the sentinel that sends the message.</param>
public abstract record ConsensusMessage<T>(string SenderId);

/// <summary>Paxos prepare: asks for a promise to refuse all lower ballots, and for the last accepted value.</summary>
public sealed record BallotOpened<T>(string SenderId, Ballot Ballot) : ConsensusMessage<T>(SenderId);

/// <summary>Paxos promise: the answer to <see cref="BallotOpened{T}"/>.</summary>
/// <param name="SenderId">The id of the sentinel that makes the promise.</param>
/// <param name="Ballot">The ballot that the promise is for.</param>
/// <param name="AcceptedIn">The ballot in which the sender has accepted a value last.</param>
/// <param name="Accepted">The value that the sender last accepted; null if there is none yet.</param>
public sealed record BallotPromised<T>(string SenderId, Ballot Ballot, Ballot AcceptedIn, T? Accepted) : ConsensusMessage<T>(SenderId)
    where T : class;

/// <summary>Paxos accept request: asks the voters to accept a value.</summary>
public sealed record ValueProposed<T>(string SenderId, Ballot Ballot, T Value) : ConsensusMessage<T>(SenderId);

/// <summary>The reply to a Paxos accept request: the sending sentinel has accepted and persisted the proposed value.</summary>
public sealed record ValueAccepted<T>(string SenderId, Ballot Ballot) : ConsensusMessage<T>(SenderId)
{
    /// <summary>
    /// Whether the accepting sentinel has also made a Paxos promise for the proposer's next ballot, so that the proposer can skip that ballot's prepare phase.
    /// </summary>
    public bool PromisesNext { get; init; }
}

/// <summary>A Paxos rejection: the sending sentinel refuses a ballot because it has already promised a higher one.</summary>
public sealed record BallotRefused<T>(string SenderId, Ballot Ballot, Ballot Promised) : ConsensusMessage<T>(SenderId);

/// <summary>Announces that a majority of the voters has accepted a value in a ballot, which makes it the cluster's value.</summary>
public sealed record ValueChosen<T>(string SenderId, Ballot Ballot, T Value) : ConsensusMessage<T>(SenderId);

/// <summary>Something the host has to do for a <see cref="RegisterConsensus{T}"/>, strictly in order.</summary>
public abstract record ConsensusEffect<T>;

/// <summary>Tells the host to persist the sentinel's Paxos state. No later message may be sent until the state is durable.</summary>
public sealed record PersistConsensusState<T>(ConsensusState<T> Memory) : ConsensusEffect<T>
    where T : class;

/// <summary>Send a consensus message to one sentinel, or to all others.</summary>
/// <param name="SentinelId">The id of the receiving sentinel; null to send the message to all other sentinels.</param>
/// <param name="Message">The consensus message to send.</param>
public sealed record SendConsensusMessage<T>(string? SentinelId, ConsensusMessage<T> Message) : ConsensusEffect<T>;

/// <summary>Reports that the sentinels have agreed on a newer value.</summary>
public sealed record ValueLearned<T>(T Value) : ConsensusEffect<T>;

/// <summary>A sentinel's persistent state in the consensus.</summary>
/// <param name="Promised">The highest promised ballot; lower ones are refused.</param>
/// <param name="AcceptedIn">The ballot in which this sentinel last accepted a value.</param>
/// <param name="Accepted">The value that this sentinel last accepted; null if there is none yet.</param>
public sealed record ConsensusState<T>(Ballot Promised, Ballot AcceptedIn, T? Accepted)
    where T : class
{
    /// <summary>The consensus state of a sentinel that starts for the first time.</summary>
    public static readonly ConsensusState<T> Empty = new(Ballot.None, Ballot.None, null);
}
