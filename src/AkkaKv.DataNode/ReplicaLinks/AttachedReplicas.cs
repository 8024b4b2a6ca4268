using System.Net;
using System.Runtime.CompilerServices;
using AkkaKv.DataNode.Durability;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Sessions;
using AkkaKv.Network;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// The replicas attached to this node: their handshakes, the decisions on their PSYNCs, and the actors that feed them. Everything runs inside the keyspace
/// actor.
/// </summary>
/// <remarks>
/// A connection that sends REPLCONF capa observer before PSYNC gets a snapshot and the stream, but counts as no replica, so that no client waits for a backup.
/// INFO shows these as connected_observers.
/// </remarks>
internal sealed class AttachedReplicas
{
    private const long ObserverBatchBytes = 256 * 1024;
    private const long ObserverDelayMs = 100;

    private readonly ReplicationHistory _history;
    private readonly SwitchBacklog _switchBacklog;
    private readonly string _directory;
    private readonly ReplicationContext _context;
    private readonly ShardQuorum? _quorum;
    private readonly ConditionalWeakTable<ClientSession, ReplicaHandshake> _handshakes = [];
    private readonly Dictionary<long, AttachedReplica> _replicas = [];

    private ReplicaSettings _settings;
    private long _wokenAt;
    private (long Offset, long AtMs) _observersWoken;

    /// <param name="context">The data node's services that replication uses.</param>
    /// <param name="history">This node's replication history.</param>
    /// <param name="quorum">Counts the replicas' confirmations; may be null.</param>
    /// <param name="settings">The settings for the replicas' links.</param>
    /// <param name="fullSync">The settings for full resynchronisations.</param>
    /// <param name="directory">The directory for temporary files.</param>
    /// <param name="streamDatabase">
    /// Returns the number of the database that is selected in the replication stream at the position of a snapshot started now.
    /// </param>
    public AttachedReplicas(
        ReplicationContext context, ReplicationHistory history, ShardQuorum? quorum, ReplicaSettings settings, FullSyncSettings fullSync, string directory,
        Func<int> streamDatabase)
    {
        (_context, _history, _quorum, _settings, _directory) = (context, history, quorum, settings, directory);
        FullSyncs = new FullSyncCoordinator(context, this, history, fullSync, streamDatabase);
        ObserverSyncs = new FullSyncCoordinator(context, this, history, fullSync with { DelayMs = 0 }, streamDatabase);
        Refusals = new IncompatibleReplicas(context, history);
        DiskBacklog = new DiskBacklog(context, history, quorum, directory);
        _switchBacklog = new SwitchBacklog(context, history.Buffer);
    }

    /// <summary>The settings for this node's connections to other servers; if null, TLS is not used.</summary>
    public MasterConnectOptions? Access { get; init; }

    /// <summary>The older part of the backlog, for members that are away.</summary>
    public DiskBacklog DiskBacklog { get; }

    /// <summary>Tracks the replicas whose server version cannot store some key.</summary>
    public IncompatibleReplicas Refusals { get; }

    /// <summary>The settings for replica links. A change also applies to the replicas that are already attached.</summary>
    public ReplicaSettings Settings
    {
        get => _settings;
        set
        {
            _settings = value;
            foreach (var replica in _replicas.Values)
            {
                replica.Feed.Change(value);
            }
        }
    }

    /// <summary>Counts the bytes sent to replicas.</summary>
    public TrafficCounters Traffic { get; } = new();

    /// <summary>Coordinates the replicas' full resynchronisations, both those running and those waiting to start.</summary>
    public FullSyncCoordinator FullSyncs { get; }

    /// <summary>
    /// The full resynchronisations of observers, which are clients that read the replication stream without counting as replicas. They get separate snapshots,
    /// so that a slow observer delays no replica.
    /// </summary>
    public FullSyncCoordinator ObserverSyncs { get; }

    /// <summary>Whether an observer of the replication stream has ever attached.</summary>
    public bool WasObserved { get; private set; }

    /// <summary>How many observers of the replication stream are attached.</summary>
    public int ObserverCount => _replicas.Count - ListedReplicas.Count;

    /// <summary>The attached replicas that INFO lists. Clients that only observe the replication stream are left out.</summary>
    public AttachedReplicaList ListedReplicas { get; } = new();

    /// <summary>The number of full resynchronisations that replicas have requested.</summary>
    public long FullSyncCount { get; private set; }

    /// <summary>The number of partial resynchronisations granted to replicas.</summary>
    public long PartialSyncs { get; private set; }

    /// <summary>The number of partial resynchronisations that were requested and refused.</summary>
    public long RefusedPartialSyncs { get; private set; }

    /// <summary>The quorum members most recently announced in the replication stream; empty if the shard has no quorum.</summary>
    public IReadOnlyList<string> QuorumMembers => _quorum?.MemberState.Members ?? [];

    private long Now => _context.MonotonicMs;

    private bool AssumesNewestRedis => _context.Engine.Settings.Get(Setting.AssumeNewestRedis);

    private string SeedFingerprint => HashSeedFingerprint.Of(_context.Engine.Store.HashSeed);

    /// <summary>The attached member of the quorum that has the most memory; null if none is attached.</summary>
    public AttachedReplica? FindLargestMember(string? except) => _replicas.Values
        .Where(replica => replica.Handshake.Member is { } member && member.Name != except && QuorumMembers.Contains(member.Name))
        .MaxBy(replica => replica.Handshake.Capacity);

    /// <summary>The REPLCONF options that the session's client has sent as a replica.</summary>
    public ReplicaHandshake Handshake(ClientSession session) => _handshakes.GetOrCreateValue(session);

    /// <summary>Takes over a replica's connection and starts a partial or a full resynchronisation.</summary>
    /// <param name="session">The session of the replica's connection.</param>
    /// <param name="asked">The replica's replication id; none if it has no history.</param>
    /// <param name="offset">The replica's offset.</param>
    /// <param name="isOldForm">Whether the replica sent the old SYNC command instead of PSYNC.</param>
    /// <param name="isTakeover">
    /// Whether the replica is the former master and has asked this node to take over as master. Such a replica already has all data, and reconnects once this
    /// node has a lease.
    /// </param>
    public void Begin(ClientSession session, ReplicationId asked, long offset, bool isOldForm, bool isTakeover = false)
    {
        var handshake = Handshake(session);

        if (handshake.ShardRefusal(_context.Engine.Cluster?.ShardName) is { } mismatch)
        {
            session.Reply.Error(mismatch);
            return;
        }

        var name = Name(session);
        var dialect = ReplicaCapabilityProbe.Of(handshake);
        if (Refusal(name, handshake, dialect, asked, offset) is { } refusal && !isTakeover)
        {
            session.Reply.Error(refusal);
            return;
        }

        var connection = (IReplicaConnection)session.Host;
        connection.CountMemoryIn(Traffic);
        connection.Send(session.Output);
        if (_quorum is not { IsOn: true })
        {
            _history.StartBacklog(_context.NewId());
        }

        session.Kind = SessionKind.Replica;
        var feed = new SharedReplicaLinkState(
            session.Id, connection, new ReplicaSession(handshake, isOldForm, Settings), _context.Machine.Random.NextHex(40), Traffic)
        {
            Name = name,
            Dialect = dialect ?? ReplicaCapabilityProbe.Guess(handshake, AssumesNewestRedis),
        };
        var actor = _context.Actors.StartReplica(
            ActorName(connection.RemoteEndPoint, session.Id), shell => new ReplicationStreamSender(feed, this, _directory, _context, shell));
        var progress = handshake.Member is { } member ? DiskBacklog.ProgressOf(member.Name) : null;
        var replica = new AttachedReplica(feed, actor) { Handshake = handshake, Host = Address(handshake, connection), Progress = progress };
        _replicas.Add(session.Id, replica);
        WasObserved |= handshake.IsObserver;
        if (!handshake.IsObserver)
        {
            _quorum?.Attached(session.Id, handshake);
            ListedReplicas.Add(session.Id, replica.Host, handshake.ListeningPort, Now);
        }

        if (dialect is null)
        {
            AskForDialect(feed, asked, offset, isTakeover);
        }
        else
        {
            Serve(replica, asked, offset);
        }
    }

    /// <summary>Resumes the PSYNC of a Redis replica after probing which commands and data types it supports.</summary>
    /// <param name="feed">The state of the Redis replica that was probed.</param>
    /// <param name="dialect">The commands and data types that the replica supports; null if the replica did not answer.</param>
    /// <param name="request">The PSYNC request that waited until the replica's supported commands were known.</param>
    public void BeginInDialect(SharedReplicaLinkState feed, ReceiverFormatSupport? dialect, PendingPsync request)
    {
        if (Find(feed.Number) is not { } replica)
        {
            return;
        }

        if (!_history.Buffer.IsActive)
        {
            feed.Connection.Close();
            return;
        }

        feed.Dialect = dialect ?? feed.Dialect;
        if (dialect is null && !AssumesNewestRedis)
        {
            Refusals.LogAssumedDialect(feed);
        }

        if (Refusal(feed.Name, feed.Session.Handshake, feed.Dialect, request.Asked, request.Offset) is { } refusal && !request.IsTakeover)
        {
            replica.Actor.Post(
                new ReplicaActorMessage.RefuseReplicaSync(
                    dialect is null ? $"{refusal}. The master cannot ask this replica for its version on its own port" : refusal));
            return;
        }

        Serve(replica, request.Asked, request.Offset);
    }

    /// <summary>Opens the replica's cursor on the stream after <paramref name="offset"/>, and lets its actor start sending.</summary>
    public void BeginFeed(AttachedReplica replica, ReplicaSessionInput.PsyncDecided decided, long offset)
    {
        var fromDisk = _history.Buffer.Covers(offset) ? null : DiskBacklog.FindRemainder(offset);
        replica.Feed.Cursor = _history.Buffer.OpenCursor(fromDisk?.File.End ?? offset, Settings.LagHardMax);
        replica.Actor.Post(new ReplicaActorMessage.BeginReplicaSync(decided, replica.Feed.Cursor, fromDisk));
        if (replica.Handshake.IsObserver)
        {
            _switchBacklog.OnObserved(offset);
        }
    }

    /// <summary>Decides which parts of the stream are kept beyond the backlog. Call several times a second.</summary>
    public void ReviewBacklogs()
    {
        DiskBacklog.Review();
        _switchBacklog.Review(Settings.LagHardMax);
    }

    /// <summary>The attached replica with the given session number, or null.</summary>
    public AttachedReplica? Find(long number) => _replicas.GetValueOrDefault(number);

    /// <summary>
    /// Returns the coordinator of full resynchronisations for a connection. Replicas have one coordinator, and observers of the replication stream have
    /// another.
    /// </summary>
    public FullSyncCoordinator SyncsOf(SharedReplicaLinkState feed) => feed.Session.Handshake.IsObserver ? ObserverSyncs : FullSyncs;

    /// <summary>Handles REPLCONF ACK, by which a replica confirms a replication offset.</summary>
    public void Acknowledge(ClientSession session, long offset, bool cannotWrite)
    {
        if (!_replicas.TryGetValue(session.Id, out var replica))
        {
            return;
        }

        var now = Now;
        ListedReplicas.Acknowledge(session.Id, offset, now, cannotWrite);
        _quorum?.Acknowledged(session.Id, offset);
        replica.NoteProgress(offset, now);
        if (replica.Feed.Streamer is null)
        {
            replica.Actor.Post(new ReplicaActorMessage.OffsetAcknowledged(offset));
        }
        else
        {
            replica.Feed.NoteAck(now);
        }
    }

    /// <summary>Handles REPLCONF ACK … FACK, by which a replica confirms the offset that it has fsynced.</summary>
    public void AcknowledgeFsync(ClientSession session, long offset) => ListedReplicas.AcknowledgeFsync(session.Id, offset);

    /// <summary>Updates a replica's state for INFO, and logs when it goes online.</summary>
    public void ChangeState(SharedReplicaLinkState feed, ReplicaState state)
    {
        ListedReplicas.Change(feed.Number, state, Now);
        if (state == ReplicaState.Online)
        {
            _context.Engine.Events.ReplicaAttached();
        }

        if (state == ReplicaState.Online && feed.Session.Handshake.IsObserver)
        {
            _context.Log.Info("A backup or copy at {0} reads the replication stream", feed.Connection.PeerName);
        }
        else if (state == ReplicaState.Online)
        {
            _context.Log.Info("Synchronization with replica {0} succeeded",
                new HostPort(Address(feed.Session.Handshake, feed.Connection), feed.Session.Handshake.ListeningPort));
        }
    }

    /// <summary>Removes a replica whose connection has ended.</summary>
    public void End(ClientSession session)
    {
        ListedReplicas.Remove(session.Id);
        _quorum?.Detached(session.Id);
        FullSyncs.Leave(session.Id);
        ObserverSyncs.Leave(session.Id);
        if (_replicas.Remove(session.Id, out var replica))
        {
            replica.Progress?.ConfirmedAtMs = null;
            replica.Actor.Stop();
        }
    }

    /// <summary>Disconnects all replicas, so that they learn of a new replication history when they reconnect.</summary>
    public void DropAll()
    {
        foreach (var replica in _replicas.Values)
        {
            replica.Feed.Connection.Close();
        }
    }

    /// <summary>Releases a replica's cursor on the replication stream after the replica's actor has stopped.</summary>
    public void Release(SharedReplicaLinkState feed)
    {
        if (feed.Cursor is { } cursor)
        {
            _history.Buffer.Release(cursor);
        }
    }

    /// <summary>Starts sending the replicas the bytes appended since the last call.</summary>
    public void WakeAll()
    {
        var unsentBytes = _history.Offset - _observersWoken.Offset;
        if (ObserverCount > 0 && unsentBytes != 0 && (unsentBytes >= ObserverBatchBytes || Now - _observersWoken.AtMs >= ObserverDelayMs))
        {
            WakeObservers();
        }

        if (_wokenAt == _history.Offset)
        {
            return;
        }

        _wokenAt = _history.Offset;
        Wake(observers: false);
        DiskBacklog.OnAppended();
        _switchBacklog.Review(Settings.LagHardMax);
    }

    /// <summary>
    /// Starts sending the pending replication stream to observers (readers that are not replicas). They need it only at backup checkpoints, so in between the
    /// master calls this only once a lot has accumulated, which avoids a send after every keyspace message.
    /// </summary>
    public void WakeObservers()
    {
        _observersWoken = (_history.Offset, Now);
        Wake(observers: true);
    }

    private void Wake(bool observers)
    {
        foreach (var replica in _replicas.Values)
        {
            if (replica.Feed.Session.Handshake.IsObserver != observers)
            {
                continue;
            }

            if (replica.Feed.Session.Handshake.Member is null)
            {
                replica.Wake();
            }
            else
            {
                replica.SendSoon(_context.Machine.Network, _history.Offset);
            }
        }
    }

    /// <summary>
    /// Returns the error with which to refuse a replica's PSYNC, or null to accept it. Until it is known which commands the replica supports, only the quorum
    /// check can refuse the PSYNC.
    /// </summary>
    private string? Refusal(string name, ReplicaHandshake handshake, ReceiverFormatSupport? dialect, ReplicationId asked, long offset)
    {
        var decision = Decide(name, handshake, dialect ?? ReceiverFormatSupport.Current, asked, offset);

        // Run the quorum check first, because it must record every quorum member's replication position, even if that replica is then refused for not
        // supporting a command or data type.
        return _quorum?.Refuses(handshake, decision) ?? Refusals.Refusal(name, dialect ?? ReceiverFormatSupport.Current, decision);
    }

    private PsyncDecision Decide(string name, ReplicaHandshake handshake, ReceiverFormatSupport dialect, ReplicationId asked, long offset) =>
        _context.Engine.LostWrites.Lines.Count > 0 ? PsyncDecision.Full(FullSyncReason.LostWrites)
        : Refusals.Decide(name, dialect, handshake.Decide(_history.Decide(asked, offset, IsOnDisk(handshake, dialect, offset)), SeedFingerprint));

    /// <summary>The file lasts only while a member needs it, and is not scanned for commands that an older replica lacks.</summary>
    private bool IsOnDisk(ReplicaHandshake handshake, ReceiverFormatSupport dialect, long offset) =>
        handshake.Member is not null && dialect == ReceiverFormatSupport.Current && DiskBacklog.Covers(offset);

    private void AskForDialect(SharedReplicaLinkState feed, ReplicationId asked, long offset, bool isTakeover)
    {
        var (handshake, request) = (feed.Session.Handshake, new PendingPsync(asked, offset, isTakeover));
        var host = SourceAddress(feed.Connection);

        // Do not probe the replica's capabilities if it is on a Unix socket, or announces a host other than the one it connected from: its announced port would
        // belong to that other host.
        if (feed.Connection.IsUnix || Address(handshake, feed.Connection) != host)
        {
            BeginInDialect(feed, dialect: null, request);
            return;
        }

        var tls = feed.Connection.IsTls ? Access?.Tls : null;
        ReplicaCapabilityProbe.Ask(
            _context.Machine, host, handshake.ListeningPort, tls,
            dialect => _context.Actors.Keyspace.Post(new ReplicaKeyspaceWork.ReplicaCapabilitiesDetected(this, feed, dialect, request)));
    }

    private void Serve(AttachedReplica replica, ReplicationId asked, long offset)
    {
        // Choose between partial and full resynchronisation again, because since the first decision the backlog may have been created, or an epoch announcement
        // appended to the replication stream.
        var feed = replica.Feed;
        var decision = Decide(feed.Name, feed.Session.Handshake, feed.Dialect, asked, offset);
        _history.MarkIdShared();
        Count(decision, asked);
        Log(feed, decision);
        replica.NoteProgress(decision.IsContinue ? decision.Offset : MemberProgress.NeedsSnapshot, Now);
        if (decision.IsContinue)
        {
            BeginFeed(replica, new ReplicaSessionInput.PsyncDecided(decision, _history.Id, _history.Offset), decision.Offset);
        }
        else
        {
            SyncsOf(feed).Ask(feed);
        }
    }

    private void Count(PsyncDecision decision, ReplicationId asked)
    {
        if (decision.IsContinue)
        {
            PartialSyncs++;
            return;
        }

        FullSyncCount++;
        if (!asked.IsNone)
        {
            RefusedPartialSyncs++;
        }
    }

    private void Log(SharedReplicaLinkState feed, PsyncDecision decision)
    {
        var replica = feed.Session.Handshake.IsObserver ? feed.LogName : feed.Name;
        if (decision.IsContinue)
        {
            _context.Log.Info("Partial resynchronization request from {0} accepted. Sending {1} bytes of backlog starting from offset {2}.", replica,
                _history.Offset - decision.Offset, decision.Offset + 1);
        }
        else if (feed.Session.Handshake.IsObserver)
        {
            _context.Log.Info("Snapshot requested by {0} ({1})", replica, decision.ReasonText);
        }
        else
        {
            _context.Log.Info("Full resync requested by replica {0} ({1})", replica, decision.ReasonText);
        }
    }

    private string Name(ClientSession session)
    {
        var handshake = Handshake(session);
        return $"{Address(handshake, (IReplicaConnection)session.Host)}:{handshake.ListeningPort}";
    }

    /// <summary>
    /// Builds the name of the actor that serves a replica. A link-local IPv6 address contains a percent sign before its zone, which is not allowed in actor
    /// names.
    /// </summary>
    internal static string ActorName(IPEndPoint replica, long number) => $"replica-{replica.Address}:{replica.Port}-{number}".Replace('%', '-');

    private static string Address(ReplicaHandshake handshake, IReplicaConnection connection) =>
        handshake.IpAddress.Length > 0 ? handshake.IpAddress : SourceAddress(connection);

    private static string SourceAddress(IReplicaConnection connection)
    {
        if (connection.IsUnix)
        {
            return IReplicaConnection.UnixName;
        }

        var address = connection.RemoteEndPoint.Address;
        return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
    }
}
