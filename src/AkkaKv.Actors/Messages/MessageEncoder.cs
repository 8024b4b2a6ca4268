using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;
using Google.Protobuf;
using Step = AkkaKv.Cluster.Catalog.CatalogVote.Types.Step;
using Wire = AkkaKv.Cluster.Wire;

namespace AkkaKv.Actors.Messages;

/// <summary>Turns the records that the cores exchange into the types of <c>messages.proto</c>. <see cref="MessageDecoder"/> is its inverse.</summary>
internal static class MessageEncoder
{
    public static Wire.Envelope Encode(object message) => message switch
    {
        NodeAnnouncement m => new() { Announcement = Encode(m) },
        DataNodeStatus m => new() { Status = Encode(m) },
        BusyNodeHeartbeat m => new() { Busy = new() { Address = Address(m.Host, m.Port), RunId = m.RunId, ForMs = m.ForMs } },
        StuckRequestNotice m => new() { StuckRequest = new() { Link = m.Link, Number = m.Number } },
        MasterChanged m => new()
        {
            MasterChanged = new() { MasterName = m.MasterName, Address = Address(m.Host, m.Port), ConfigEpoch = m.ConfigEpoch, ClusterId = m.ClusterId },
        },
        UpcomingHandoverAnnouncement m => new() { UpcomingHandover = m.MasterName },
        MessagePublished m => new()
        {
            Published = new() { Channel = Wrap(m.Channel), Payload = Wrap(m.Payload), ShardName = m.ShardName, AtReplica = m.AtReplica },
        },
        CatalogMessage m => new() { Catalog = m.Body },
        MachineMessage m => new() { Machine = m.Body },
        LeaseRequest m => new() { LeaseRequest = Encode(m) },
        LeaseGrant m => new() { LeaseGrant = Encode(m) },
        LeaseReturned m => new() { LeaseReturned = Term(m) },
        HandoverRequest m => new() { HandoverRequest = new() { Master = Term(m), LacksData = m.LacksData } },
        SentinelHello m => new() { Hello = Encode(m) },
        ElectionCandidacyAnnouncement m => new() { Candidacy = Peer(m) },
        VoteRequest m => new() { VoteRequest = new() { Peer = Peer(m), Epoch = m.Epoch, ConfigEpoch = m.ConfigEpoch, SparesLease = m.SparesLease } },
        VoteReply m => new() { VoteReply = new() { Peer = Peer(m), RequestedEpoch = m.RequestedEpoch, Leader = m.Leader, LeaderEpoch = m.LeaderEpoch } },
        ReplicaForgotten m => new() { ReplicaForgotten = new() { Peer = Peer(m), Address = Address(m.Address) } },
        BallotOpened<SlotMap> m => Vote(Step.Opened, m.SenderId, m.Ballot),
        BallotPromised<SlotMap> m => Vote(Step.Promised, m.SenderId, m.Ballot, m.Accepted, m.AcceptedIn),
        ValueProposed<SlotMap> m => Vote(Step.Proposed, m.SenderId, m.Ballot, m.Value),
        ValueAccepted<SlotMap> m => Vote(Step.Accepted, m.SenderId, m.Ballot, promisesNext: m.PromisesNext),
        BallotRefused<SlotMap> m => Vote(Step.Refused, m.SenderId, m.Ballot, other: m.Promised),
        ValueChosen<SlotMap> m => Vote(Step.Chosen, m.SenderId, m.Ballot, m.Value),
        SlotMapRequest => new() { SlotMapRequest = true },
        SlotMapResponse m => new() { SlotMapResponse = Encode(m.Map) },
        ShardLayoutUpdate m => new()
        {
            Layout = new() { Map = Encode(m.Map), Shards = { m.Shards.Select(Encode) }, IsWhole = m.IsWhole, ClusterId = m.ClusterId },
        },
        SlotChangeRequest(var m, var attempt) => new()
        {
            SlotChange = new() { Version = m.Version, Kind = (int)m.Kind, Move = Encode(m.Move), Attempt = attempt },
        },
        ShardLoadReport(var m) => new() { Load = Encode(m) },
        RebalanceRequest(var m, var version) => new()
        {
            Rebalance = new() { From = m.From, To = m.To, Fraction = m.Fraction, Weights = Encode(m.Weights), Version = version },
        },
        RoomOffer m => new() { RoomOffer = m.ShardName },
        CopyRequest m => new() { CopyRequest = m.Copy },
        ShardAssignmentNotice m => new()
        {
            Assignment = new() { ShardName = m.ShardName, Nodes = { m.Nodes.Select(node => Address(node.Address)) }, ClusterId = m.ClusterId },
        },
        QuorumNodesUpdate m => new() { QuorumNodes = new() { ShardName = m.ShardName, Nodes = m.Nodes } },
        ShutdownPermissionRequest m => new() { ShutdownRequest = new() { Address = Address(m.Host, m.Port), ShardName = m.ShardName, WaitedMs = m.WaitedMs } },
        ShutdownPermissionResponse m => new() { ShutdownVerdict = (int)m.Verdict },
        MembershipRequest m => new() { MembershipRequest = new() { Uid = m.Uid, IsStranger = m.IsStranger } },
        NotInThisClusterReply(var m, var uid) => new()
        {
            OtherCluster = new() { SentinelCount = m.SentinelCount, MemberCount = m.MemberCount, FirstAddress = m.FirstAddress, Uid = uid },
        },
        ReachableMembersReport m => new() { Reachable = new() { Uids = { m.Uids } } },
        SentinelViewRequest m => new() { ViewRequest = m.OutlookVersion },
        SentinelViewResponse m => new() { View = Wrap(CompressedView.Write(m.Json)) },
        _ => throw new ArgumentException($"{message.GetType()} is not in messages.proto.", nameof(message)),
    };

    private static Wire.NodeAnnouncement Encode(NodeAnnouncement m)
    {
        var encoded = new Wire.NodeAnnouncement
        {
            Roles = { m.Roles },
            Address = Address(m.Host, m.Port),
            Id = m.Id,
            MasterName = m.MasterName,
            ClusterId = m.ClusterId,
            Witness = Encode(m.Witness),
            Zone = m.Zone,
            SupportedLevel = m.SupportedLevel,
            FeatureLevel = m.FeatureLevel,
            ReadyLevel = m.ReadyLevel,
            KeepsLevelBack = m.KeepsLevelBack,
            HoldsLevel = m.HoldsLevel,
            Catalog = m.Catalog,
        };
        if (m.ViewDigest is { } digest)
        {
            encoded.ViewDigest = digest;
        }

        return encoded;
    }

    private static Wire.NodeBootstrapReport? Encode(NodeBootstrapReport? m) =>
        m is null ? null : new() { ShardName = m.ShardName, ShardSize = m.ShardSize, HasQuorum = m.HasQuorum, MapVersion = m.MapVersion };

    private static Wire.DataNodeStatus Encode(DataNodeStatus m) => new()
    {
        Address = Address(m.Host, m.Port),
        RunId = m.RunId,
        IsMaster = m.IsMaster,
        Master = Address(m.MasterHost, m.MasterPort),
        LinkUp = m.LinkUp,
        Offset = m.Offset,
        Priority = m.Priority,
        MayDiffer = m.MayDiffer,
        CannotWrite = m.CannotWrite,
        HasLostLease = m.HasLostLease,
        Quorum = m.Quorum,
        Hostname = m.Hostname,
        NodeTimeoutMs = m.NodeTimeoutMs,
        Zone = m.Zone,
        MaxMemory = m.MaxMemory,
        Allowance = m.Allowance is var (limit, share) ? new() { LimitBytes = limit, ShareBytes = share } : null,
        SocketThreads = m.SocketThreads,
    };

    private static Wire.LeaseRequest Encode(LeaseRequest m) => new()
    {
        Master = Term(m),
        AskedAt = m.AskedAt,
        Address = Address(m.Address),
        IsDirect = m.IsDirect,
        Epoch = m.Epoch,
        Establishes = m.Establishes,
        Beacon = m.Beacon,
        ClusterId = m.ClusterId,
    };

    private static Wire.LeaseGrant Encode(LeaseGrant m) => new()
    {
        Master = Term(m),
        AskedAt = m.AskedAt,
        SentinelId = m.SentinelId,
        LengthMs = m.LengthMs,
        Needed = m.Needed,
        Epoch = m.Epoch,
        IsEstablished = m.IsEstablished,
        SlotMap = m.SlotMap,
        Generation = m.Generation,
        IsPaired = m.IsPaired,
    };

    private static Wire.SentinelHello Encode(SentinelHello m) => new()
    {
        Peer = Peer(m),
        SenderAddress = Address(m.SenderAddress),
        CurrentEpoch = m.CurrentEpoch,
        MasterAddress = Address(m.MasterAddress),
        ConfigEpoch = m.ConfigEpoch,
        MasterDown = m.MasterDown,
        Leader = m.Leader,
        LeaderEpoch = m.LeaderEpoch,
        Phase = (int)m.Phase,
        FailoverEpoch = m.FailoverEpoch,
        Successor = m.Successor is { } successor ? Address(successor) : null,
        EndedRunId = m.EndedRunId,
        Replicas = { m.Replicas.Addresses.Select(Address) },
        MasterEpoch = m.MasterEpoch.Number,
        MasterEpochHolder = m.MasterEpoch.Holder,
        IsEstablished = m.MasterEpoch.IsEstablished,
    };

    private static Wire.Envelope Vote(Step step, string sender, Ballot ballot, SlotMap? value = null, Ballot? other = null, bool promisesNext = false) => new()
    {
        SlotMapVote = new()
        {
            Step = step,
            SenderId = sender,
            Ballot = CatalogEncoding.Encode(ballot),
            OtherBallot = CatalogEncoding.Encode(other ?? Ballot.None),
            Value = Encode(value),
            PromisesNext = promisesNext,
        },
    };

    private static Wire.SlotMap? Encode(SlotMap? map) => map is null ? null : new()
    {
        Version = map.Version,
        Shards = { map.Shards.Select(shard => new Wire.SlotOwner { ShardName = shard, Slots = { map.SpansOf(shard).Select(Encode) } }) },
        Moves = { map.Moves.Select(Encode) },
    };

    private static Wire.SlotSpan Encode(SlotSpan m) => new() { First = m.Range.First, Last = m.Range.Last, Since = m.Since, IsHandedOver = m.IsHandedOver };

    private static Wire.SlotMove Encode(SlotMove m) =>
        new() { Id = m.Id, From = m.From, To = m.To, Slots = { m.Slots.Select(range => Encode(new SlotSpan(range, 0))) } };

    private static Wire.Shard Encode(Shard m) =>
        new() { Name = m.Name, Epoch = m.Epoch, Master = Encode(m.Master), Replicas = { m.Replicas.Select(Encode) }, Hostnames = { m.Hostnames } };

    private static Wire.ShardNode Encode(ShardNode m) => new() { Address = Address(m.Address), IsDown = m.IsDown };

    private static Wire.ShardLoad Encode(ShardLoad m) => new()
    {
        ShardName = m.ShardName,
        Bytes = m.Bytes,
        CommandsPerSecond = m.CommandsPerSecond,
        Leaves = m.Leaves,
        IsIndivisible = m.IsIndivisible,
        MaxMemory = m.MaxMemory,
        OverheadBytes = m.OverheadBytes,
        Evicts = m.Evicts,
        HasEvicted = m.HasEvicted,
        HasMovedKeys = m.HasMovedKeys,
        BusyShare = m.BusyShare,
        WorkAfterSplit = m.WorkAfterSplit,
    };

    private static Wire.ShardLoadWeights? Encode(ShardLoadWeights? m) => m is null ? null : new() { Slots = m.Slots, Bytes = m.Bytes, Commands = m.Commands };

    private static Wire.MasterTerm Term(LeaseMessage m) => new() { MasterName = m.MasterName, RunId = m.RunId, Term = m.Term };

    private static Wire.Peer Peer(PeerMessage m) => new() { MasterName = m.MasterName, SenderId = m.SenderId };

    private static Wire.Address Address(HostPort address) => Address(address.Host, address.Port);

    private static Wire.Address Address(string host, int port) => new() { Host = host, Port = port };

    private static ByteString Wrap(byte[] bytes) => UnsafeByteOperations.UnsafeWrap(bytes);
}
