using AkkaKv.Slots;

namespace AkkaKv.Cluster.Consensus;

/// <summary>A Paxos ballot: identifies one sentinel's attempt to choose a slot map. The higher ballot wins.</summary>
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

/// <summary>A message between sentinels about the slot map. Delivered at most once and in any order.</summary>
/// <param name="SenderId">The id of the sentinel that sends the message.</param>
public abstract record SlotMessage(string SenderId);

/// <summary>Paxos prepare: asks for a promise to refuse all lower ballots, and for the last accepted map.</summary>
public sealed record SlotBallotOpened(string SenderId, Ballot Ballot) : SlotMessage(SenderId);

/// <summary>Paxos promise: the answer to <see cref="SlotBallotOpened"/>.</summary>
/// <param name="SenderId">The id of the sentinel that makes the promise.</param>
/// <param name="Ballot">The ballot that the promise is for.</param>
/// <param name="AcceptedIn">The ballot in which the sender has accepted a map last.</param>
/// <param name="Accepted">The slot map that the sender last accepted; null if there is none yet.</param>
public sealed record SlotBallotPromised(string SenderId, Ballot Ballot, Ballot AcceptedIn, SlotMap? Accepted) : SlotMessage(SenderId);

/// <summary>Paxos accept request: asks the voters to accept a map.</summary>
public sealed record SlotMapProposed(string SenderId, Ballot Ballot, SlotMap Map) : SlotMessage(SenderId);

/// <summary>The reply to a Paxos accept request: the sending sentinel has accepted and persisted the proposed slot map.</summary>
public sealed record SlotMapAccepted(string SenderId, Ballot Ballot) : SlotMessage(SenderId)
{
    /// <summary>
    /// Whether the accepting sentinel has also made a Paxos promise for the proposer's next ballot, so that the proposer can skip that ballot's prepare phase.
    /// </summary>
    public bool PromisesNext { get; init; }
}

/// <summary>A Paxos rejection: the sending sentinel refuses a ballot because it has already promised a higher one.</summary>
public sealed record SlotBallotRefused(string SenderId, Ballot Ballot, Ballot Promised) : SlotMessage(SenderId);

/// <summary>Announces that a majority of the voters has accepted a slot map in a ballot, which makes it the cluster's map.</summary>
public sealed record SlotMapChosen(string SenderId, Ballot Ballot, SlotMap Map) : SlotMessage(SenderId);

/// <summary>Something the host has to do for a <see cref="SlotMapConsensus"/>, strictly in order.</summary>
public abstract record SlotConsensusEffect;

/// <summary>Tells the host to persist the sentinel's Paxos state for the slot map. No later message may be sent until the state is durable.</summary>
public sealed record PersistSlotState(SlotConsensusState Memory) : SlotConsensusEffect;

/// <summary>Send a slot map consensus message to one sentinel, or to all others.</summary>
/// <param name="SentinelId">The id of the receiving sentinel; null to send the message to all other sentinels.</param>
/// <param name="Message">The slot map consensus message to send.</param>
public sealed record SendSlotMessage(string? SentinelId, SlotMessage Message) : SlotConsensusEffect;

/// <summary>Reports that the sentinels have agreed on a newer slot map.</summary>
public sealed record SlotMapLearned(SlotMap Map) : SlotConsensusEffect;

/// <summary>A sentinel's persistent state in the consensus on the slot map.</summary>
/// <param name="Promised">The highest promised ballot; lower ones are refused.</param>
/// <param name="AcceptedIn">The ballot in which this sentinel last accepted a slot map.</param>
/// <param name="Accepted">The slot map that this sentinel last accepted; null if there is none yet.</param>
public sealed record SlotConsensusState(Ballot Promised, Ballot AcceptedIn, SlotMap? Accepted)
{
    /// <summary>The consensus state of a sentinel that starts for the first time.</summary>
    public static readonly SlotConsensusState Empty = new(Ballot.None, Ballot.None, null);
}
