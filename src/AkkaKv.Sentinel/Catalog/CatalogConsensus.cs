using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;

namespace AkkaKv.Sentinel.Catalog;

/// <summary>One sentinel's part in the consensus on the catalog. It is separate from that on the slot map, so that no lease waits for it.</summary>
internal sealed class CatalogConsensus(
    string myId, DeclaredVoters voters, ConsensusState<ClusterCatalog> memory, ClusterCatalog first, CatalogFollowers followers, long now, ulong seed)
    : RegisterConsensus<ClusterCatalog>(myId, voters, memory, now, seed)
{
    /// <inheritdoc/>
    protected override ClusterCatalog? First => first;

    /// <summary>Encodes a message. Only the messages of an ordinary change are differences; a promise has the whole catalog.</summary>
    /// <param name="message">The message.</param>
    /// <param name="known">The catalog that the other sentinels should have.</param>
    public static CatalogVote Encode(ConsensusMessage<ClusterCatalog> message, ClusterCatalog? known) => message switch
    {
        BallotOpened<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Opened, m, m.Ballot),
        BallotPromised<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Promised, m, m.Ballot, m.AcceptedIn, m.Accepted),
        ValueProposed<ClusterCatalog> m =>
            Vote(CatalogVote.Types.Step.Proposed, m, m.Ballot, null, m.Value, known?.Version + 1 == m.Value.Version ? known : null),
        ValueAccepted<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Accepted, m, m.Ballot),
        BallotRefused<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Refused, m, m.Ballot, m.Promised),
        ValueChosen<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Chosen, m, m.Ballot, null, m.Value, known),
        _ => throw new ArgumentException($"{message.GetType()} is no message of the consensus.", nameof(message)),
    };

    /// <summary>Decodes a message; null if its catalog is the difference from one that this sentinel lacks.</summary>
    public ConsensusMessage<ClusterCatalog>? Decode(CatalogVote vote)
    {
        var (sender, ballot, other) = (vote.SenderId, CatalogEncoding.Decode(vote.Ballot), CatalogEncoding.Decode(vote.OtherBallot));
        var value = vote.Value is null ? null : CatalogEncoding.Decode(vote.Value, Chosen, Accepted);
        return vote.Step switch
        {
            CatalogVote.Types.Step.Opened => new BallotOpened<ClusterCatalog>(sender, ballot),
            CatalogVote.Types.Step.Promised when (value is null) == (vote.Value is null) => new BallotPromised<ClusterCatalog>(sender, ballot, other, value),
            CatalogVote.Types.Step.Proposed when value is not null => new ValueProposed<ClusterCatalog>(sender, ballot, value),
            CatalogVote.Types.Step.Accepted => new ValueAccepted<ClusterCatalog>(sender, ballot) { PromisesNext = vote.PromisesNext },
            CatalogVote.Types.Step.Refused => new BallotRefused<ClusterCatalog>(sender, ballot, other),
            CatalogVote.Types.Step.Chosen when value is not null => new ValueChosen<ClusterCatalog>(sender, ballot, value),
            _ => null,
        };
    }

    /// <inheritdoc/>
    protected override long VersionOf(ClusterCatalog? value) => value?.Version ?? 0;

    /// <inheritdoc/>
    protected override ClusterCatalog? RestoredOver(ClusterCatalog? accepted) => followers.Recalled?.Version > VersionOf(accepted) ? followers.Recalled : null;

    /// <inheritdoc/>
    protected override string? FindMissingReports(ClusterCatalog? newest, long now) => followers.FindMissingReports(VersionOf(newest), now);

    private static CatalogVote Vote(
        CatalogVote.Types.Step step, ConsensusMessage<ClusterCatalog> message, Ballot ballot, Ballot? other = null, ClusterCatalog? value = null,
        ClusterCatalog? known = null) => new()
        {
            Step = step,
            SenderId = message.SenderId,
            Ballot = CatalogEncoding.Encode(ballot),
            OtherBallot = other is { } second ? CatalogEncoding.Encode(second) : null,
            Value = value is null ? null : CatalogEncoding.Encode(value, known),
            PromisesNext = message is ValueAccepted<ClusterCatalog> { PromisesNext: true },
        };
}
