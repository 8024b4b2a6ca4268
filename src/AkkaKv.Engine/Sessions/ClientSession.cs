using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>What a connection is used for.</summary>
public enum SessionKind
{
    /// <summary>The connection belongs to an ordinary client.</summary>
    Normal,

    /// <summary>The connection belongs to a replica of this server.</summary>
    Replica,

    /// <summary>The link from this server's master. Its commands bypass most checks for clients and get no replies.</summary>
    Master,
}

/// <summary>Whether a connection gets replies (CLIENT REPLY).</summary>
public enum ReplyMode
{
    /// <summary>Replies are sent to the client (CLIENT REPLY ON).</summary>
    On,

    /// <summary>All replies to the client are suppressed (CLIENT REPLY OFF).</summary>
    Off,

    /// <summary>The next command's reply is suppressed.</summary>
    SkipNext,
}

/// <summary>
/// The command engine's state for one client connection. It is created by <see cref="SessionRegistry"/> and belongs to the thread that runs the engine.
/// </summary>
public sealed class ClientSession
{
    internal ClientSession(long id, ISessionHost host, string address, string localAddress, long nowMs)
    {
        Id = id;
        Host = host;
        Address = address;
        LocalAddress = localAddress;
        CreatedAtMs = nowMs;
        LastInteractionMs = nowMs;
        Output = new OutputBuffer();
        Reply = new ReplyWriter(Output);
    }

    /// <summary>
    /// Raised when a session whose command returned <see cref="ExecutionResult.Blocked"/> can execute requests again. The blocked command's reply is already in
    /// the output buffer.
    /// </summary>
    public event Action<ClientSession>? Unblocked;

    /// <summary>The client id, which is never reused while the process runs. A router's clients have ids that the router assigns.</summary>
    public long Id { get; internal set; }

    /// <summary>Whether a router opened this connection for its clients (CLIENT ROUTED). Only a master may serve it.</summary>
    public bool IsRouted { get; internal set; }

    /// <summary>Whether the requests come from another data node: this node's master, or the source of a slot move.</summary>
    internal bool IsOtherNode => Import is not null || Kind == SessionKind.Master;

    /// <summary>Whether the peer has proved the cluster's secret and acts for itself. It has no user, and the limits for clients do not apply.</summary>
    public bool IsMember
    {
        get;
        internal set
        {
            field = value;
            Census?.Update(this);
        }
    }

    /// <summary>Whether one of the cluster's own processes, such as a sentinel, is the client. The clients of a router do not see it.</summary>
    internal bool IsClusterClient => IsMember && Kind == SessionKind.Normal;

    /// <summary>Whether the master of another shard coordinates transactions over this connection.</summary>
    public bool IsShardPeer => IsMember && Router is not null && !IsRouted;

    /// <summary>Whether the client is a backup tool: it has sent CHECKPOINT MARK, which needs administrator permissions.</summary>
    internal bool IsBackupTool { get; set; }

    /// <summary>The <see cref="AccessControl.Version"/> of the users that CHECKPOINT MARK has last sent to this client; 0 if it has sent none.</summary>
    internal long MarkedUsersVersion { get; set; }

    /// <summary>STANDBY FOLLOW: the generation of the standby to which this client applies the primary's writes; 0 for any other client.</summary>
    internal long FollowedGeneration { get; set; }

    /// <summary>
    /// The state that is kept for a connection from a router; null unless the client has proved that it is a router that knows the cluster's secret.
    /// </summary>
    public RouterConnectionState? Router
    {
        get;
        internal set
        {
            field = value;
            Census?.Update(this);
        }
    }

    /// <summary>The numbers and replies of a trusted router's requests; null unless the shard has a quorum.</summary>
    public RouterLink? Link { get; internal set; }

    /// <summary>Whether this is a channel of a router's proved link, on which the router has not named its client yet.</summary>
    public bool IsUnopenedChannel { get; set; }

    /// <summary>Whether the session ends with this request, and the connection is then passed on to the shard's master.</summary>
    public bool BecomesRelay { get; set; }

    /// <summary>The address of the tool whose bytes a router passes on over this connection; otherwise null. Such a session never becomes a member.</summary>
    public string? OperatorAddress { get; internal set; }

    /// <summary>The challenge that a router must answer to prove that it knows the cluster's secret.</summary>
    internal string? RouterChallenge { get; set; }

    /// <summary>The last command of a router's client, if it has run at another shard or a request of the router has followed it; otherwise null.</summary>
    internal CommandRow? ReportedCommand { get; set; }

    /// <summary>The client's address as shown to operators. Access checks use <see cref="Address"/> instead.</summary>
    public string ShownAddress => Router is { Role: not RouterConnectionRole.Shared } link ? link.Address : OperatorAddress ?? Address;

    /// <summary>The address that the client connected to, as operators see it.</summary>
    public string ShownLocalAddress => Router is { Role: not RouterConnectionRole.Shared } link ? link.LocalAddress : LocalAddress;

    /// <summary>
    /// Whether the client notices role changes without being disconnected. True for routers, and for sentinels, which are recognised by their connection names.
    /// </summary>
    public bool DetectsRoleChanges => IsRouted || IsSentinel;

    /// <summary>Which limit the connection counts towards.</summary>
    internal ConnectionPlace Place { get; set; }

    /// <summary>Whether the client had a write refused with READONLY.</summary>
    internal bool GotReadOnlyError { get; set; }

    /// <summary>
    /// Whether the client connected while this server was still the master. Its requests are forwarded to the new master until the client becomes idle.
    /// </summary>
    internal bool IsFromFormerTerm { get; set; }

    /// <summary>Whether the connection belongs to a sentinel, judging by its name.</summary>
    public bool IsSentinel =>
        Name.StartsWith("sentinel-", StringComparison.Ordinal)
            && (Name.EndsWith("-cmd", StringComparison.Ordinal) || Name.EndsWith("-pubsub", StringComparison.Ordinal));

    /// <summary>The host object that owns the connection: it sends the session's output and closes the socket.</summary>
    public ISessionHost Host { get; }

    /// <summary>The client's address, <c>ip:port</c>, or <c>path:0</c> with <see cref="IsUnix"/>.</summary>
    public string Address { get; }

    /// <summary>The address that the client connected to.</summary>
    public string LocalAddress { get; }

    /// <summary>Whether the client is connected through a Unix socket, and so is local.</summary>
    public bool IsUnix { get; set; }

    /// <summary>When the connection was opened, in Unix milliseconds.</summary>
    public long CreatedAtMs { get; internal set; }

    /// <summary>When the client's last request arrived, in Unix milliseconds.</summary>
    public long LastInteractionMs { get; set; }

    /// <summary>The replies and push messages that are waiting to be sent to the client.</summary>
    public OutputBuffer Output { get; }

    /// <summary>The writer that encodes the session's replies into <see cref="Output"/>.</summary>
    public ReplyWriter Reply { get; }

    /// <summary>What the connection is used for.</summary>
    public SessionKind Kind
    {
        get;
        set
        {
            field = value;
            if (value == SessionKind.Master)
            {
                Commands = CommandTable.Default;
            }

            Census?.Update(this);
        }
    }

    /// <summary>
    /// The session's command table, with <c>rename-command</c> applied. Commands replicated from a master or loaded from a file use the original names.
    /// </summary>
    internal CommandTable Commands { get; set; } = CommandTable.Default;

    /// <summary>The selected database.</summary>
    public int DatabaseIndex { get; set; }

    /// <summary>CLIENT SETNAME's name; empty without one.</summary>
    public string Name { get; set; } = "";

    /// <summary>CLIENT SETINFO's lib-name.</summary>
    public string LibraryName { get; set; } = "";

    /// <summary>CLIENT SETINFO's lib-ver.</summary>
    public string LibraryVersion { get; set; } = "";

    /// <summary>The name of the session's ACL user.</summary>
    public string User => Account?.Name ?? AccessControl.DefaultName;

    /// <summary>The session's ACL user; null means unrestricted.</summary>
    internal AclUser? Account { get; set; }

    /// <summary>Whether the client has authenticated. Not required if the default user has no password.</summary>
    public bool IsAuthenticated { get; set; }

    /// <summary>The client's last command, whether it ran, was queued or was refused; null if its name was unknown.</summary>
    public CommandRow? LastCommand { get; internal set; }

    /// <summary>
    /// Whether the session has executed a command whose reply may reveal data, since the server last reset this flag. Refused commands do not count.
    /// </summary>
    public bool HasTouchedData { get; set; }

    /// <summary>
    /// With a quorum, the replication offset of the last change that the session's replies may reveal, since the server last reset this property.
    /// <see cref="long.MaxValue"/> stands for every change so far.
    /// </summary>
    public long RevealedOffset { get; set; }

    /// <summary>
    /// Whether the session has executed a command whose reply may reveal data. Unlike in <see cref="HasTouchedData"/>, EXEC itself does not count, because
    /// sentinels use a transaction to change a node's role.
    /// </summary>
    public bool HasRunDataCommand { get; set; }

    /// <summary>
    /// Whether the session's commands have read or written data, and so whether they are safe to resend. Covers the commands since the server last reset this
    /// property.
    /// </summary>
    public RequestRetrySafety Effects { get; set; }

    /// <summary>The open transaction; null outside one.</summary>
    public Transaction? Transaction { get; internal set; }

    /// <summary>The keys that the session watches with WATCH.</summary>
    public SessionWatchedKeys Watched { get; } = new();

    /// <summary>The session's subscriptions; null if it never subscribed.</summary>
    public Subscriptions? Subscriptions { get; internal set; }

    /// <summary>Whether the session subscribes to any channel, pattern or shard channel.</summary>
    public bool IsSubscribed => Subscriptions is { Count: > 0 };

    /// <summary>The session's client-side caching state; null if tracking is off.</summary>
    public SessionKeyTrackingState? Tracking { get; internal set; }

    /// <summary>What HIMPORT PREPARE has declared; null if nothing.</summary>
    internal SessionFieldsets? Fieldsets { get; set; }

    /// <summary>Whether the session is in MONITOR mode.</summary>
    public bool IsMonitor { get; internal set; }

    /// <summary>Whether the client is exempt from eviction under maxmemory-clients (CLIENT NO-EVICT).</summary>
    public bool IsNoEvict { get; set; }

    /// <summary>Whether the client's commands leave the access clocks of keys unchanged (CLIENT NO-TOUCH).</summary>
    public bool IsNoTouch { get; set; }

    /// <summary>READONLY: the client accepts reads from a cluster replica.</summary>
    public bool ReadsReplicas { get; set; }

    /// <summary>Whether the source of a slot move sends its keys over this connection.</summary>
    public bool IsImportingSlots => Import is not null;

    /// <summary>The slot import that this connection carries; null for other connections.</summary>
    internal SlotImport? Import { get; set; }

    /// <summary>CLIENT CAPA redirect: a replica outside a cluster redirects this client to the master.</summary>
    internal bool TakesRedirects { get; set; }

    /// <summary>CLIENT IMPORT-SOURCE: in <c>import-mode</c> this client replays another server's commands, and that server decides what has expired.</summary>
    internal bool IsImportSource { get; set; }

    /// <summary>
    /// Whether the client has declared with CLIENT CAPA replay that it imports data by replaying a replication stream. Its commands may then have effects that
    /// ordinary clients cannot cause.
    /// </summary>
    internal bool ReplaysStream { get; set; }

    /// <summary>
    /// Whether the replication stream comes from Redis 8, which propagates XGROUP CREATE with the original ENTRIESREAD instead of the capped value that it
    /// stored.
    /// </summary>
    public bool IsFromRedis8 { get; set; }

    /// <summary>The connection's traffic counters.</summary>
    internal SessionTraffic Traffic { get; } = new();

    /// <summary>Whether the client gets replies, as set by CLIENT REPLY.</summary>
    public ReplyMode ReplyMode { get; internal set; }

    /// <summary>Why the session is blocked; null if it is not.</summary>
    public BlockedState? Blocked { get; internal set; }

    /// <summary>Whether the connection closes once its output is sent. No more of its requests are executed.</summary>
    public bool IsClosing { get; internal set; }

    /// <summary>
    /// Whether CLIENT LIST leaves the client out, because the server has disconnected it. The session outlasts that for a moment, and a router opens another
    /// one to ask why.
    /// </summary>
    internal bool IsDisconnected { get; set; }

    /// <summary>
    /// The memory in bytes that is currently counted for this session in the total <see cref="SessionRegistry.Bytes"/>, excluding the fixed size that every
    /// session has.
    /// </summary>
    internal long CountedStateBytes { get; set; }

    /// <summary>The part of the unsent replies that <see cref="AddedReplies"/> counts.</summary>
    internal long AddedReplyBytes { get; set; }

    /// <summary>The census that counts this session; null unless it is an open connection.</summary>
    internal SessionCensus? Census { get; set; }

    /// <summary>The classes in which the census counts this session.</summary>
    internal SessionClasses CountedAs { get; set; }

    /// <summary>The replication offset after this session's last command, which WAIT waits for.</summary>
    public long WriteOffset { get; internal set; }

    /// <summary>Whether the session's replies are dropped, as on the link from a master or after CLIENT REPLY OFF or SKIP.</summary>
    internal bool IsMuted => Kind == SessionKind.Master || ReplyMode != ReplyMode.On;

    /// <summary>Whether the client still has to log in.</summary>
    internal bool MustAuthenticate(AccessControl access) => !IsAuthenticated && !access.Default.IsOpen;

    /// <summary>
    /// Decides whether the request that is about to run gets a reply. CLIENT REPLY SKIP applies only to the next command, even if that is another CLIENT REPLY.
    /// </summary>
    internal void BeginReply()
    {
        Reply.Muted = IsMuted;
        if (ReplyMode == ReplyMode.SkipNext)
        {
            ReplyMode = ReplyMode.On;
        }
    }

    /// <summary>
    /// Re-arms CLIENT REPLY SKIP if the current request has used it up, because that request is postponed and will be executed again from the start.
    /// </summary>
    internal void PostponeReply()
    {
        if (Reply.Muted && ReplyMode == ReplyMode.On)
        {
            ReplyMode = ReplyMode.SkipNext;
        }
    }

    internal void RaiseUnblocked() => Unblocked?.Invoke(this);
}
