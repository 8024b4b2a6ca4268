namespace AkkaKv.Protocol;

/// <summary>
/// The feature levels of a cluster. A process uses a protocol only when the cluster has reached its level, which requires every known process to support it.
/// The level never falls.
/// </summary>
public static class FeatureLevels
{
    /// <summary>The level of a node that has not learned its cluster's yet, of a cluster without an id, and of the directories of f12ec17.</summary>
    public const int Initial = 1;

    /// <summary>A master without a lease serves while the members of its quorum confirm it.</summary>
    public const int ServingWithoutLease = 2;

    /// <summary>The sentinels agree on a catalog of users, settings and functions.</summary>
    public const int Catalog = 2;

    /// <summary>The replication stream and the files carry state in the records of <c>records.proto</c>.</summary>
    public const int StreamRecords = 2;

    /// <summary>The results of routers' writes travel in the replication stream.</summary>
    public const int RequestResults = 2;

    /// <summary>The writes of several routers' clients share one transaction, and one compact record of their results.</summary>
    public const int PackedResults = 3;

    /// <summary>A stuck master tells the routers which request it is running.</summary>
    public const int StuckRequestNotices = 3;

    /// <summary>Masters coordinate routers' requests whose keys are on several shards.</summary>
    public const int CrossShardTransactions = 2;

    /// <summary>A transaction across shards has one time, its commands run at the owners of their keys, and it may be a piece of a pipeline.</summary>
    public const int RemoteCalls = 3;

    /// <summary>The target of a slot move converts deadlines to its own clock.</summary>
    public const int MoveClocks = 3;

    /// <summary>A replica relays the connections of members that cannot reach its master.</summary>
    public const int Relays = 3;

    /// <summary>The machines of <c>akkakv start</c> exchange the messages of <c>roster.proto</c>.</summary>
    public const int Roster = 2;

    /// <summary>Machines tell each other which machines they have lost, and former voters say when their leases end.</summary>
    public const int VoterReports = 3;

    /// <summary>A machine's hello says whether its router serves.</summary>
    public const int RouterReports = 3;

    /// <summary>Machines keep their password equal, and their join token can be rotated.</summary>
    public const int SharedSecrets = 3;

    /// <summary>In a cluster with a quorum or with one shard, a rule may link time series in different slots.</summary>
    public const int RulesAcrossSlots = 3;

    /// <summary>A quorum's members tell their master how much memory they have.</summary>
    public const int MemberMemory = 3;

    /// <summary>Every process offers and accepts a <see cref="MemberProof"/>, so none depends on <c>masterauth</c>.</summary>
    public const int MemberIdentity = 3;

    /// <summary>Machines look each other up in an <see cref="AddressBook"/>.</summary>
    public const int ChangedAddresses = 3;

    /// <summary>Sentinels tell a master that they can make room for it, and the roster has a least number of shards.</summary>
    public const int RoomOffers = 3;

    /// <summary>A machine may have copies of several shards.</summary>
    public const int ShardCopies = 3;

    /// <summary>Placement rules name their slots, and change while their keys exist.</summary>
    public const int LivePlacement = 3;

    /// <summary>Every data node obeys <c>maxmemory-protected</c>.</summary>
    public const int ProtectedKeys = 3;

    /// <summary>Every data node writes the entries of change feeds, and reads the records of their outboxes.</summary>
    public const int ChangeFeeds = 3;

    /// <summary>Every data node obeys the catalog's <see cref="StandbyRole"/>.</summary>
    public const int Standby = 3;

    /// <summary>The changes that transactions and scripts make in the catalog travel in the replication stream with their writes.</summary>
    public const int PendingCatalogWrites = 3;

    /// <summary>The level that a program must support to join this one in a cluster.</summary>
    public const int OldestPeer = 2;

    /// <summary>The highest level that this program supports.</summary>
    public const int Supported = 3;
}
