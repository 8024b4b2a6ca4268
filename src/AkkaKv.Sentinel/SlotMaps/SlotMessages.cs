using AkkaKv.Slots;

namespace AkkaKv.Sentinel;

/// <summary>A Paxos ballot: identifies one sentinel's attempt to choose a slot map. The higher ballot wins.</summary>
/// <param name="Number">Higher than any ballot number that the sentinel has seen.</param>
/// <param name="Proposer">Its id, so that no two sentinels have the same ballot.</param>
public readonly record struct Ballot(long Number, string Proposer) : IComparable<Ballot>
{
    /// <summary>The same proposer's next ballot.</summary>
    public Ballot Following() => this with { Number = Number + 1 };

    /// <summary>Lower than all other ballots.</summary>
    public static readonly Ballot None = new(0, "");

    /// <inheritdoc/>
    public int CompareTo(Ballot other) => Number != other.Number ? Number.CompareTo(other.Number) : string.CompareOrdinal(Proposer, other.Proposer);

    /// <summary>Whether the left ballot is lower.</summary>
    public static bool operator <(Ballot left, Ballot right) => left.CompareTo(right) < 0;

    /// <summary>Whether the left ballot is higher.</summary>
    public static bool operator >(Ballot left, Ballot right) => left.CompareTo(right) > 0;
}

/// <summary>A message between sentinels about the slot map. Delivered at most once and in any order.</summary>
/// <param name="SenderId">The sender's id.</param>
public abstract record SlotMessage(string SenderId);

/// <summary>Paxos prepare: asks for a promise to refuse all lower ballots, and for the last accepted map.</summary>
public sealed record SlotBallotOpened(string SenderId, Ballot Ballot) : SlotMessage(SenderId);

/// <summary>Paxos promise: the answer to <see cref="SlotBallotOpened"/>.</summary>
/// <param name="SenderId">See <see cref="SlotMessage"/>.</param>
/// <param name="Ballot">The ballot that it is for.</param>
/// <param name="AcceptedIn">The ballot in which the sender has accepted a map last.</param>
/// <param name="Accepted">That map; null: none yet.</param>
public sealed record SlotBallotJoined(string SenderId, Ballot Ballot, Ballot AcceptedIn, SlotMap? Accepted) : SlotMessage(SenderId);

/// <summary>Paxos accept request: asks the voters to accept a map.</summary>
public sealed record SlotMapProposed(string SenderId, Ballot Ballot, SlotMap Map) : SlotMessage(SenderId);

/// <summary>The sender has accepted and persisted the proposed map.</summary>
public sealed record SlotMapAccepted(string SenderId, Ballot Ballot) : SlotMessage(SenderId)
{
    /// <summary>Whether the sender has also promised the proposer's next ballot, which then needs no prepare round.</summary>
    public bool PromisesNext { get; init; }
}

/// <summary>The sender has already promised a higher ballot.</summary>
public sealed record SlotBallotRefused(string SenderId, Ballot Ballot, Ballot Promised) : SlotMessage(SenderId);

/// <summary>A majority has accepted this map in that ballot: it is the cluster's.</summary>
public sealed record SlotMapChosen(string SenderId, Ballot Ballot, SlotMap Map) : SlotMessage(SenderId);

/// <summary>Something the host has to do for a <see cref="SlotMapConsensus"/>, strictly in order.</summary>
public abstract record SlotEffect;

/// <summary>Persist this state. No later message may be sent before it is durable.</summary>
public sealed record PersistSlotState(SlotConsensusState Memory) : SlotEffect;

/// <summary>Send to one sentinel, or to all others.</summary>
/// <param name="SentinelId">Its id; null: all others.</param>
/// <param name="Message">The message to send.</param>
public sealed record SendSlotMessage(string? SentinelId, SlotMessage Message) : SlotEffect;

/// <summary>A newer slot map has been chosen.</summary>
public sealed record SlotMapLearned(SlotMap Map) : SlotEffect;

/// <summary>A sentinel's persistent state in the consensus on the slot map.</summary>
/// <param name="Promised">The highest promised ballot; lower ones are refused.</param>
/// <param name="AcceptedIn">The ballot in which it has accepted a map last.</param>
/// <param name="Accepted">That map; null: none yet.</param>
public sealed record SlotConsensusState(Ballot Promised, Ballot AcceptedIn, SlotMap? Accepted)
{
    /// <summary>The state at the very first start.</summary>
    public static readonly SlotConsensusState Empty = new(Ballot.None, Ballot.None, null);
}
