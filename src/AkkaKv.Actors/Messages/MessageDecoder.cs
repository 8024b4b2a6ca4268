using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;
using Step = AkkaKv.Cluster.Catalog.CatalogVote.Types.Step;
using Wire = AkkaKv.Cluster.Wire;

namespace AkkaKv.Actors.Messages;

/// <summary>Turns the types of <c>messages.proto</c> into the records that the cores exchange, and refuses those that no node would send.</summary>
/// <remarks>The schema cannot require a field, so each pattern names the parts that its message must have.</remarks>
internal static class MessageDecoder
{
    private const int RolesMax = 16;
    private const int NodesMax = 1000;

    /// <exception cref="InvalidDataException">The message is incomplete, or of an unknown kind.</exception>
    /// <exception cref="FormatException">The message has an invalid slot map.</exception>
    public static object Decode(Wire.Envelope envelope) => envelope switch
    {
        { Announcement: { Address: { } at, Roles.Count: <= RolesMax } m } => new NodeAnnouncement([.. m.Roles], at.Host, at.Port, m.Id, m.MasterName)
        {
            ViewDigest = m.HasViewDigest ? m.ViewDigest : null,
            ClusterId = m.ClusterId,
            Witness = m.Witness is { } w ? new(w.ShardName, w.ShardSize, w.HasQuorum, w.MapVersion) : null,
            Zone = m.Zone,
            SupportedLevel = m.SupportedLevel,
            FeatureLevel = m.FeatureLevel,
            ReadyLevel = m.ReadyLevel,
            KeepsLevelBack = m.KeepsLevelBack,
            HoldsLevel = m.HoldsLevel,
            Catalog = m.Catalog,
        },
        { Status: { Address: { } at, Master: { } master } m } =>
            new DataNodeStatus(at.Host, at.Port, m.RunId, m.IsMaster, master.Host, master.Port, m.LinkUp, m.Offset, m.Priority)
            {
                MayDiffer = m.MayDiffer,
                CannotWrite = m.CannotWrite,
                HasLostLease = m.HasLostLease,
                Quorum = m.Quorum,
                Hostname = m.Hostname,
                NodeTimeoutMs = m.NodeTimeoutMs,
                Zone = m.Zone,
                MaxMemory = m.MaxMemory,
                Allowance = m.Allowance is { } allowance ? new(allowance.LimitBytes, allowance.ShareBytes) : null,
                SocketThreads = m.SocketThreads,
            },
        { Busy: { Address: { } at } m } => new BusyNodeHeartbeat(at.Host, at.Port, m.RunId, m.ForMs),
        { StuckRequest: { } m } => new StuckRequestNotice(m.Link, m.Number),
        { MasterChanged: { Address: { } at } m } => new MasterChanged(m.MasterName, at.Host, at.Port, m.ConfigEpoch) { ClusterId = m.ClusterId },
        { HasUpcomingHandover: true } => new UpcomingHandoverAnnouncement(envelope.UpcomingHandover),
        { Published: { } m } => new MessagePublished(m.Channel.ToByteArray(), m.Payload.ToByteArray(), m.ShardName, m.AtReplica),
        { Catalog: { } m } => new CatalogMessage(m),
        { Machine: { } m } => new MachineMessage(m),
        { LeaseRequest: { Master: { } of } m } => new LeaseRequest(of.MasterName, of.RunId, of.Term, m.AskedAt, Decode(m.Address), m.IsDirect)
        {
            Epoch = m.Epoch,
            Establishes = m.Establishes,
            Beacon = m.Beacon,
            ClusterId = m.ClusterId,
        },
        { LeaseGrant: { Master: { } of } m } => new LeaseGrant(of.MasterName, of.RunId, of.Term, m.AskedAt, m.SentinelId, m.LengthMs, m.Needed)
        {
            Epoch = m.Epoch,
            IsEstablished = m.IsEstablished,
            SlotMap = m.SlotMap,
            Generation = m.Generation,
            IsPaired = m.IsPaired,
        },
        { LeaseReturned: { } of } => new LeaseReturned(of.MasterName, of.RunId, of.Term),
        { HandoverRequest: { Master: { } of } m } => new HandoverRequest(of.MasterName, of.RunId, of.Term) { LacksData = m.LacksData },
        { Hello: { Peer: { } peer } m } => new SentinelHello(
            peer.MasterName, peer.SenderId, Decode(m.SenderAddress), m.CurrentEpoch, Decode(m.MasterAddress), m.ConfigEpoch, m.MasterDown, m.Leader,
            m.LeaderEpoch, Defined((FailoverPhase)m.Phase), m.FailoverEpoch)
        {
            Successor = m.Successor is null ? null : Decode(m.Successor),
            EndedRunId = m.EndedRunId,
            Replicas = new AddressSet(m.Replicas.Select(Decode)),
            MasterEpoch = new MasterEpoch(m.MasterEpoch, m.MasterEpochHolder, m.IsEstablished),
        },
        { Candidacy: { } peer } => new ElectionCandidacyAnnouncement(peer.MasterName, peer.SenderId),
        { VoteRequest: { Peer: { } peer } m } => new VoteRequest(peer.MasterName, peer.SenderId, m.Epoch, m.ConfigEpoch) { SparesLease = m.SparesLease },
        { VoteReply: { Peer: { } peer } m } => new VoteReply(peer.MasterName, peer.SenderId, m.RequestedEpoch, m.Leader, m.LeaderEpoch),
        { ReplicaForgotten: { Peer: { } peer } m } => new ReplicaForgotten(peer.MasterName, peer.SenderId, Decode(m.Address)),
        { SlotMapVote: { } m } => Decode(m, CatalogEncoding.Decode(m.Ballot), CatalogEncoding.Decode(m.OtherBallot)),
        { HasSlotMapRequest: true } => new SlotMapRequest(),
        { SlotMapResponse: { } m } => new SlotMapResponse(Decode(m)),
        { Layout: { Shards.Count: <= SlotMap.ShardsMax } m } =>
            new ShardLayoutUpdate(m.Map is null ? null : Decode(m.Map), [.. m.Shards.Select(Decode)]) { IsWhole = m.IsWhole, ClusterId = m.ClusterId },
        { SlotChange: { Move: { } move } m } => new SlotChangeRequest(new(m.Version, Defined((SlotChangeKind)m.Kind), Decode(move)), m.Attempt),
        { Load: { } m } => new ShardLoadReport(new(m.ShardName, m.Bytes, m.CommandsPerSecond)
        {
            Leaves = m.Leaves,
            IsIndivisible = m.IsIndivisible,
            MaxMemory = m.MaxMemory,
            OverheadBytes = m.OverheadBytes,
            Evicts = m.Evicts,
            HasEvicted = m.HasEvicted,
            HasMovedKeys = m.HasMovedKeys,
            BusyShare = m.BusyShare,
            WorkAfterSplit = m.WorkAfterSplit,
        }),
        { HasCopyRequest: true } => new CopyRequest(envelope.CopyRequest),
        { HasRoomOffer: true } => new RoomOffer(envelope.RoomOffer),
        { Rebalance: { } m } =>
            new RebalanceRequest(new(m.From, m.To, m.Fraction) { Weights = m.Weights is { } w ? new(w.Slots, w.Bytes, w.Commands) : null }, m.Version),
        { Assignment: { Nodes.Count: <= NodesMax } m } =>
            new ShardAssignmentNotice(m.ShardName, [.. m.Nodes.Select(node => new ShardNode(Decode(node)))]) { ClusterId = m.ClusterId },
        { QuorumNodes: { } m } => new QuorumNodesUpdate(m.ShardName, m.Nodes),
        { ShutdownRequest: { Address: { } at } m } => new ShutdownPermissionRequest(at.Host, at.Port, m.ShardName, m.WaitedMs),
        { HasShutdownVerdict: true } => new ShutdownPermissionResponse(Defined((NodeStopDecision)envelope.ShutdownVerdict)),
        { MembershipRequest: { } m } => new MembershipRequest(m.Uid) { IsStranger = m.IsStranger },
        { OtherCluster: { } m } => new NotInThisClusterReply(new(m.SentinelCount, m.MemberCount, m.FirstAddress), m.Uid),
        { Reachable: { } m } => new ReachableMembersReport([.. m.Uids]),
        { HasViewRequest: true } => new SentinelViewRequest { OutlookVersion = envelope.ViewRequest },
        { HasView: true } => new SentinelViewResponse(CompressedView.Read(envelope.View.ToByteArray())),
        { ContentCase: Wire.Envelope.ContentOneofCase.None } => throw new InvalidDataException("A message is of a kind that this release does not know."),
        _ => throw Invalid(envelope.ContentCase.ToString()),
    };

    private static ConsensusMessage<SlotMap> Decode(Wire.SlotMapVote m, Ballot ballot, Ballot other) => m switch
    {
        { Step: Step.Opened } => new BallotOpened<SlotMap>(m.SenderId, ballot),
        { Step: Step.Promised } => new BallotPromised<SlotMap>(m.SenderId, ballot, other, m.Value is null ? null : Decode(m.Value)),
        { Step: Step.Proposed, Value: { } map } => new ValueProposed<SlotMap>(m.SenderId, ballot, Decode(map)),
        { Step: Step.Accepted } => new ValueAccepted<SlotMap>(m.SenderId, ballot) { PromisesNext = m.PromisesNext },
        { Step: Step.Refused } => new BallotRefused<SlotMap>(m.SenderId, ballot, other),
        { Step: Step.Chosen, Value: { } map } => new ValueChosen<SlotMap>(m.SenderId, ballot, Decode(map)),
        _ => throw Invalid("vote"),
    };

    private static SlotMap Decode(Wire.SlotMap m) => SlotMap.Of(
        m.Version, [.. m.Shards.Select(shard => (shard.ShardName, (IReadOnlyList<SlotSpan>)[.. shard.Slots.Select(Decode)]))], [.. m.Moves.Select(Decode)]);

    private static SlotMove Decode(Wire.SlotMove m) => new(m.Id, m.From, m.To, [.. m.Slots.Select(span => Decode(span).Range)]);

    private static SlotSpan Decode(Wire.SlotSpan m) =>
        m is { First: >= 0, Last: < KeySlot.Count } && m.First <= m.Last ? new(new(m.First, m.Last), m.Since, m.IsHandedOver) : throw Invalid("slot range");

    private static Shard Decode(Wire.Shard m) => m is { Master: { } master, Replicas.Count: <= NodesMax }
        ? new(m.Name, m.Epoch, Decode(master), [.. m.Replicas.Select(Decode)]) { Hostnames = [.. m.Hostnames] }
        : throw Invalid("shard");

    private static ShardNode Decode(Wire.ShardNode m) => new(Decode(m.Address), m.IsDown);

    private static HostPort Decode(Wire.Address? m) => m is null ? throw Invalid("address") : new(m.Host, m.Port);

    private static T Defined<T>(T value)
        where T : struct, Enum => Enum.IsDefined(value) ? value : throw Invalid(typeof(T).Name);

    private static InvalidDataException Invalid(string part) => new($"The {part} in a message is incomplete or out of range.");
}
