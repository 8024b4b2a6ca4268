using System.Collections.Frozen;
using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Definitions;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>A data node as a sentinel sees it, with its parsed INFO.</summary>
internal sealed class ObservedNode
{
    /// <summary>
    /// The age up to which a node's INFO counts as recent. Sentinels refresh INFO before they answer, so an older INFO means that the node has not replied.
    /// </summary>
    private const long InfoAgeMaxMs = 5_000;

    /// <summary>
    /// A node that is marked as down, such as a deposed master or one with a failing disk, still counts as responsive if its last INFO reply is at most this
    /// many milliseconds old.
    /// </summary>
    private const long InfoAgeMaxWhenDownMs = 1_000;

    private static readonly ParsedInfoReply EmptyInfo = new("");

    private static readonly FrozenSet<string> Fields = (
        "availability_zone role loading connected_clients maxclients used_memory maxmemory maxmemory_policy mem_not_counted_for_evict rdb_last_bgsave_status "
            + "password_marks aof_last_write_status slave_cannot_write restore_incomplete internal_clients disk_size_bytes disk_free_bytes aof_base_size "
        + "aof_last_bgrewrite_status instantaneous_ops_per_sec instantaneous_eventloop_duration_usec acl_access_denied_auth master_link_status "
        + "master_sync_in_progress master_repl_offset "
        + "min_slaves_good_slaves min_replicas_to_write masterauth_mismatch write_lease errorstat_MISCONF cluster_stray_keys certificate_expires_soon "
        + "certificate_expires_in_seconds credential_reload_failed cross_shard_stuck_keys cluster_recent_moves disk_stalled "
        + "machine_maxmemory copy_memory_limit maxmemory_protected evictable_keys evictable_memory").Split(' ').ToFrozenSet(StringComparer.Ordinal);

    private static readonly string[] FieldPrefixes = [IClusterStatusSource.BackupField, "slave", "standby_", "quorum_", "tls_", "db", "feed_"];

    public ObservedNode(InstanceOutlook seen)
    {
        var last = new ParsedInfoReply(seen.Info ?? "");
        Outlook = seen;
        IsResponding = seen.Info is null
            ? !CountsAsDown
            : seen is { IsConnected: true, RefusesLogin: false, Info.Length: > 0 } && seen.InfoAgeMs <= (CountsAsDown ? InfoAgeMaxWhenDownMs : InfoAgeMaxMs);
        Info = IsResponding ? last : EmptyInfo;
        Zone = last["availability_zone"];
        Quorum = QuorumReport.TryRead(last["quorum_standing"]);
        IsDiskStalled = Info["disk_stalled"] == "1";
    }

    public InstanceOutlook Outlook { get; }

    public string Address => Outlook.Address;

    public bool IsMaster => Outlook.IsMaster;

    public bool IsResponding { get; }

    public bool CountsAsDown => Outlook.State == "down";

    /// <summary>The node's INFO; empty unless it is recent.</summary>
    public ParsedInfoReply Info { get; }

    /// <summary>The zone that the node last reported, however long ago.</summary>
    public string Zone { get; }

    /// <summary>The state of its shard's write quorum as the node last reported it in INFO, however long ago.</summary>
    public QuorumReport? Quorum { get; }

    /// <summary>The name by which the node is listed in its shard's write quorum; its address if it has reported none.</summary>
    public string MemberName => Quorum?.Name ?? Address;

    public bool IsLoading => Info["loading"] == "1";

    /// <summary>Whether the node's master says that it still lacks writes from before it connected.</summary>
    public bool IsCatchingUp { get; set; }

    /// <summary>Whether the node's disk does not respond, as the node or another copy on its machine has noticed.</summary>
    public bool IsDiskStalled { get; set; }

    /// <summary>Whether its shard cannot rely on the node to store writes.</summary>
    public bool CannotWrite => IsDiskStalled || Info["slave_cannot_write"] == "1" || Info["aof_last_write_status"] == "err"
        || Info["quorum_problem"].Contains("quorum.json", StringComparison.Ordinal);

    /// <summary>Whether the node has the problem <c>disk_error</c>.</summary>
    public bool HasDiskError => CannotWrite || Info["rdb_last_bgsave_status"] == "err" || Info["aof_last_bgrewrite_status"] == "err";

    /// <summary>Whether the node is a master that hears from no majority. Frozen replicas stay connected, so its other fields do not show that.</summary>
    public bool IsCutOff => IsResponding && Quorum is { IsCutOff: true };

    /// <summary>Whether the node is a master whose members stand in for its lapsed lease.</summary>
    public bool ServesWithoutLease => Info["quorum_replaces_lease"] == "1";

    /// <summary>Whether the node is a master that takes no writes for want of a lease.</summary>
    public bool IsFenced => Info["write_lease"] is "lost" or "awaited" && !ServesWithoutLease;

    /// <summary>
    /// The node's <c>min-replicas-to-write</c>: how many replicas it needs to accept writes as a master. The INFO of Redis and of older AkkaKv releases shows
    /// only whether it is above 0, which is then taken as 1.
    /// </summary>
    public long MinReplicas => Info.Integer("min_replicas_to_write") ?? (Info["min_slaves_good_slaves"].Length > 0 ? 1 : 0);

    public ProcessState State =>
        !IsResponding || CountsAsDown ? ProcessState.Down
        : Outlook.State != "ok" || IsLoading || Quorum is { IsWhole: false } || Info["master_link_status"] == "down" || (!IsMaster && Info["role"] == "master")
            || IsCatchingUp ? ProcessState.Syncing
        : ProcessState.Ok;

    /// <summary>The latest slot moves that the node has completed as their source.</summary>
    public IEnumerable<CompletedMove> CompletedMoves(string shard) =>
        from move in Info["cluster_recent_moves"].Split(' ')
        let parts = ParsedInfoReply.Parts(move)
        where parts.ContainsKey("to")
        select new CompletedMove(NumberIn(parts, "ended_ms"), shard, parts["to"], (int)NumberIn(parts, "slots"));

    /// <summary>Reduces an INFO reply to the lines that the cluster health checks use.</summary>
    public static string Excerpt(string info, bool withTime = true) => string.Join("\r\n", info.Split("\r\n").Where(line =>
        line.IndexOf(':') is > 0 and var colon
            && (Fields.Contains(line[..colon]) || (withTime && line[..colon] == ClockHealthCheck.TimeField)
                || Array.Exists(FieldPrefixes, prefix => line.StartsWith(prefix, StringComparison.Ordinal)))));

    /// <summary>Reads the size and load figures from an INFO.</summary>
    public static SizeAndLoadFigures FiguresOf(ParsedInfoReply info) => info["used_memory"].Length == 0 ? SizeAndLoadFigures.Unknown : new(
        info["loading"] == "1" ? null : Count(info, "keys"), info.Integer("used_memory"), info.Integer("maxmemory"), info.Integer("instantaneous_ops_per_sec"),
        info.Integer("instantaneous_eventloop_duration_usec"), info.Integer("connected_clients") - (info.Integer("internal_clients") ?? 0));

    /// <summary>The sum of <c>keys</c> or <c>expires</c> over all databases.</summary>
    public static long Count(ParsedInfoReply info, string part) =>
        info.Lines.Where(line => line.Name.StartsWith("db", StringComparison.Ordinal)).Sum(line => NumberIn(ParsedInfoReply.Parts(line.Value), part));

    /// <summary>The replicas that a master's INFO lists.</summary>
    public static IEnumerable<AttachedReplica> ReplicasIn(ParsedInfoReply info) =>
        from line in info.Lines
        where line.Name.StartsWith("slave", StringComparison.Ordinal) && line.Value.StartsWith("ip=", StringComparison.Ordinal)
        let parts = ParsedInfoReply.Parts(line.Value)
        select new AttachedReplica(new HostPort(parts["ip"], (int)NumberIn(parts, "port")).ToString(), parts.GetValueOrDefault("state") == "online",
            NumberIn(parts, "offset"), NumberIn(parts, "lag"));

    private static long NumberIn(Dictionary<string, string> parts, string name) => (long)ParsedInfoReply.NumberOf(parts.GetValueOrDefault(name, ""));
}

/// <summary>A replica as its master sees it.</summary>
internal sealed record AttachedReplica(string Address, bool IsOnline, long Offset, long SilentSeconds);
