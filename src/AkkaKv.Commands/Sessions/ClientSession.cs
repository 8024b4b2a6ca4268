using AkkaKv.Commands.Access;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Host;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Sessions;

/// <summary>What a connection is used for.</summary>
public enum SessionKind
{
    /// <summary>A client.</summary>
    Normal,

    /// <summary>A replica of this server.</summary>
    Replica,

    /// <summary>The link from this server's master: its commands pass the gates that clients meet, and get no replies.</summary>
    Master,
}

/// <summary>Whether a connection gets replies (CLIENT REPLY).</summary>
public enum ReplyMode
{
    /// <summary>Yes.</summary>
    On,

    /// <summary>No.</summary>
    Off,

    /// <summary>Not for the next command.</summary>
    SkipNext,
}

/// <summary>
/// One connection as the engine knows it. Created by <see cref="SessionRegistry"/>; belongs to the thread that runs the engine.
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

    /// <summary>Fires when a session whose command answered <see cref="ExecutionResult.Blocked"/> may go on. Its output has been written.</summary>
    public event Action<ClientSession>? Unblocked;

    /// <summary>A number that is never used again while the process runs. A router's clients have numbers that the router gives them.</summary>
    public long Id { get; internal set; }

    /// <summary>Whether a router opened it for a client of its own (CLIENT ROUTED): it wants the master and nobody else.</summary>
    public bool IsRouted { get; internal set; }

    /// <summary>It has sent CHECKPOINT MARK, which takes an administrator's rights.</summary>
    internal bool IsBackupTool { get; set; }

    /// <summary>Null unless its router has proved that it knows the cluster's secret.</summary>
    public RouterLink? Router { get; internal set; }

    /// <summary>What a router must answer to prove that.</summary>
    internal string? RouterChallenge { get; set; }

    /// <summary>The client's last command as its router has reported it.</summary>
    internal CommandRow? ReportedCommand { get; set; }

    /// <summary>The client's address as operators see it. <see cref="Address"/> decides about access.</summary>
    public string ShownAddress => Router is { Role: not RouterLinkRole.Shared } link ? link.Address : Address;

    /// <summary>The address that the client connected to, as operators see it.</summary>
    public string ShownLocalAddress => Router is { Role: not RouterLinkRole.Shared } link ? link.LocalAddress : LocalAddress;

    /// <summary>Whether whoever has it notices a change of roles without being disconnected: routers, and sentinels, which name their connections alike everywhere.</summary>
    public bool FindsMasterItself => IsRouted || IsSentinel;

    /// <summary>Whether it wanted to write where only a master may.</summary>
    internal bool WantedMaster { get; set; }

    /// <summary>Whether it came for the master that this server was, and asks its successor through it until it is idle.</summary>
    internal bool IsFormer { get; set; }

    /// <summary>Whether a sentinel has it.</summary>
    public bool IsSentinel =>
        Name.StartsWith("sentinel-", StringComparison.Ordinal) && (Name.EndsWith("-cmd", StringComparison.Ordinal) || Name.EndsWith("-pubsub", StringComparison.Ordinal));

    /// <summary>The owner of the connection.</summary>
    public ISessionHost Host { get; }

    /// <summary>The client's address, <c>ip:port</c>, or <c>path:0</c> with <see cref="IsUnix"/>.</summary>
    public string Address { get; }

    /// <summary>The address that the client connected to.</summary>
    public string LocalAddress { get; }

    /// <summary>Whether it has come by a Unix socket, so from the same machine.</summary>
    public bool IsUnix { get; set; }

    /// <summary>Unix milliseconds of the connection's start.</summary>
    public long CreatedAtMs { get; internal set; }

    /// <summary>Unix milliseconds of the last request.</summary>
    public long LastInteractionMs { get; set; }

    /// <summary>Replies and messages that the host has to send.</summary>
    public OutputBuffer Output { get; }

    /// <summary>Writes into <see cref="Output"/>.</summary>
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
        }
    }

    /// <summary>The commands by the names that it calls them by: those of <c>rename-command</c>, but Redis's own where a stream of commands comes, from a master or a file.</summary>
    internal CommandTable Commands { get; set; } = CommandTable.Default;

    /// <summary>The selected database.</summary>
    public int DatabaseIndex { get; set; }

    /// <summary>CLIENT SETNAME's name; empty without one.</summary>
    public string Name { get; set; } = "";

    /// <summary>CLIENT SETINFO's lib-name.</summary>
    public string LibraryName { get; set; } = "";

    /// <summary>CLIENT SETINFO's lib-ver.</summary>
    public string LibraryVersion { get; set; } = "";

    /// <summary>The name of the user it acts for.</summary>
    public string User => Account?.Name ?? AccessControl.DefaultName;

    /// <summary>The user it acts for; null: it may do everything.</summary>
    internal AclUser? Account { get; set; }

    /// <summary>Whether it has given a valid password. Without a configured one nobody is asked for it.</summary>
    public bool IsAuthenticated { get; set; }

    /// <summary>The command that came last, whether it ran, was queued or was refused; null if there is none of that name.</summary>
    public CommandRow? LastCommand { get; internal set; }

    /// <summary>Whether something was executed whose reply may tell of data; a refusal tells of nothing. The host sets it back.</summary>
    public bool HasTouchedData { get; set; }

    /// <summary>Like <see cref="HasTouchedData"/>, but EXEC itself does not count. A sentinel changes a node's role in a transaction.</summary>
    public bool HasRunDataCommand { get; set; }

    /// <summary>What the commands executed since the host set this back have done to data.</summary>
    public RequestEffects Effects { get; set; }

    /// <summary>The open transaction; null outside one.</summary>
    public Transaction? Transaction { get; internal set; }

    /// <summary>The watched keys.</summary>
    public WatchList Watched { get; } = new();

    /// <summary>What it listens to; null when it never did.</summary>
    public Channels.Subscriptions? Subscriptions { get; internal set; }

    /// <summary>Whether it listens to any channel, pattern or shard channel.</summary>
    public bool IsSubscribed => Subscriptions is { Count: > 0 };

    /// <summary>Its client-side caching; null when it is off.</summary>
    public Tracking.SessionTracking? Tracking { get; internal set; }

    /// <summary>Whether it watches all commands (MONITOR).</summary>
    public bool IsMonitor { get; internal set; }

    /// <summary>CLIENT NO-EVICT.</summary>
    public bool IsNoEvict { get; set; }

    /// <summary>CLIENT NO-TOUCH.</summary>
    public bool IsNoTouch { get; set; }

    /// <summary>READONLY: a replica of a cluster may answer it.</summary>
    public bool ReadsReplicas { get; set; }

    /// <summary>What it brings from another shard; null: it is no such connection.</summary>
    internal Cluster.SlotImport? Import { get; set; }

    /// <summary>CLIENT CAPA redirect: a replica outside a cluster sends it to the master.</summary>
    internal bool TakesRedirects { get; set; }

    /// <summary>CLIENT IMPORT-SOURCE: in <c>import-mode</c> it repeats another server's commands, and that server decides what has expired.</summary>
    internal bool IsImportSource { get; set; }

    /// <summary>CLIENT CAPA replay: as an import source it sends a replication stream, some of whose effects no client's command can have.</summary>
    internal bool ReplaysStream { get; set; }

    /// <summary>It executes the stream of a Redis 8, which propagates XGROUP CREATE without the limit that it has put on ENTRIESREAD.</summary>
    public bool IsFromRedis8 { get; set; }

    /// <summary>What it has sent and received.</summary>
    internal SessionTraffic Traffic { get; } = new();

    /// <summary>CLIENT REPLY.</summary>
    public ReplyMode ReplyMode { get; internal set; }

    /// <summary>Why it waits; null when it does not.</summary>
    public BlockedState? Blocked { get; internal set; }

    /// <summary>The connection ends when its output is sent; nothing of it is executed any more.</summary>
    public bool IsClosing { get; internal set; }

    /// <summary>What <see cref="SessionRegistry.Bytes"/> includes for it beside its fixed cost.</summary>
    internal long CountedStateBytes { get; set; }

    /// <summary>
    /// The replication offset behind this session's last command, so behind all its writes: what WAIT waits for.
    /// </summary>
    public long WriteOffset { get; internal set; }

    /// <summary>Whether its replies are to be dropped: the link from a master, CLIENT REPLY OFF.</summary>
    internal bool IsMuted => Kind == SessionKind.Master || ReplyMode != ReplyMode.On;

    /// <summary>A request begins: it is answered or not. CLIENT REPLY SKIP holds for the one command behind it, which may be another CLIENT REPLY.</summary>
    internal void BeginReply()
    {
        Reply.Muted = IsMuted;
        if (ReplyMode == ReplyMode.SkipNext)
        {
            ReplyMode = ReplyMode.On;
        }
    }

    /// <summary>The request will begin once more, later: what CLIENT REPLY SKIP said of it holds then.</summary>
    internal void PostponeReply()
    {
        if (Reply.Muted && ReplyMode == ReplyMode.On)
        {
            ReplyMode = ReplyMode.SkipNext;
        }
    }

    internal void RaiseUnblocked() => Unblocked?.Invoke(this);
}
