using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;

namespace AkkaKv.Sentinel.Catalog;

/// <summary>One sentinel's part in the consensus on the catalog. It is separate from that on the slot map, so that no lease waits for it.</summary>
internal sealed class CatalogConsensus(
    string myId, DeclaredVoters voters, ConsensusState<ClusterCatalog> memory, ClusterCatalog first, CatalogFollowers followers, long now, ulong seed)
    : RegisterConsensus<ClusterCatalog>(myId, voters, memory, now, seed)
{
    private readonly int _majority = voters.Majority;

    /// <summary>The catalogs that each sentinel had when it last opened a ballot.</summary>
    private readonly Dictionary<string, ulong[]> _knownIds = [];

    /// <summary>Each sentinel's last promise to this one, with the catalog that it had accepted.</summary>
    private readonly Dictionary<string, (Ballot Ballot, ulong? Id)> _promises = [];

    /// <inheritdoc/>
    protected override ClusterCatalog? First => first;

    /// <summary>
    /// Encodes a message without the entries that its receivers have. Otherwise each ballot would move the whole catalog between all voters, and on a slow
    /// network time out by that, again and again.
    /// </summary>
    /// <param name="send">The message and its receiver.</param>
    /// <param name="chosen">The catalog that the other sentinels should have.</param>
    public CatalogVote Encode(SendConsensusMessage<ClusterCatalog> send, ClusterCatalog? chosen)
    {
        var vote = Encode(send.Message, send.Message switch
        {
            BallotPromised<ClusterCatalog> m => new[] { m.Accepted, chosen }.FirstOrDefault(known =>
                known?.Version <= m.Accepted?.Version && _knownIds.GetValueOrDefault(send.SentinelId!, []).Contains(known!.Id)),
            ValueProposed<ClusterCatalog> m when IsAtMajority(m) => m.Value,
            ValueProposed<ClusterCatalog> m when chosen?.Version + 1 != m.Value.Version => null,
            _ => chosen,
        });
        if (send.Message is BallotOpened<ClusterCatalog>)
        {
            vote.KnownIds.Add(new[] { Accepted, Chosen }.OfType<ClusterCatalog>().Select(known => known.Id));
        }

        return vote;
    }

    /// <summary>Encodes a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="known">The catalog from which the message's is a difference; null: it is sent whole.</param>
    public static CatalogVote Encode(ConsensusMessage<ClusterCatalog> message, ClusterCatalog? known) => message switch
    {
        BallotOpened<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Opened, m, m.Ballot),
        BallotPromised<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Promised, m, m.Ballot, m.AcceptedIn, m.Accepted, known),
        ValueProposed<ClusterCatalog> m => Vote(CatalogVote.Types.Step.Proposed, m, m.Ballot, null, m.Value, known),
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
        if (vote.Step == CatalogVote.Types.Step.Opened)
        {
            _knownIds[sender] = [.. vote.KnownIds];
        }
        else if (vote.Step == CatalogVote.Types.Step.Promised)
        {
            _promises[sender] = (ballot, value?.Id);
        }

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

    /// <summary>Whether enough voters have just shown that they have the proposed catalog. The others ask for it when they hear that it is chosen.</summary>
    private bool IsAtMajority(ValueProposed<ClusterCatalog> proposal)
    {
        var promises = _promises.Values.Where(promise => promise.Ballot == proposal.Ballot).ToList();
        return promises.Count >= Math.Max(1, _majority - 1) && promises.TrueForAll(promise => promise.Id == proposal.Value.Id);
    }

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
