using AkkaKv.Client;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Health;

/// <summary>Runs the health checks on one data node, such as those for replication, disk and memory.</summary>
internal sealed class DataNodeHealthCheck(ObservedNode node, ObservedShard shard, ObservedCluster cluster)
{
    /// <summary>The advice for full memory while the sentinels can make room, when joining yet more machines would not help sooner.</summary>
    public const string AwaitRoom = "The cluster is making room on other machines, so wait for that; akkakv cluster plan shows the next step. "
        + "If you cannot wait, delete keys. The command raises the limit until the next start, and needs memory for twice the new one.";

    /// <summary>The share of maxmemory that counts as full. Client buffers fluctuate, so a node that refuses writes can appear just below its limit.</summary>
    private const double Full = 0.99;

    private const double NearlyFull = 0.9;
    private const long SilentSecondsMax = 5;
    private const long Megabyte = 1024 * 1024;

    /// <summary>The default backlog. If the master were lost, a member that is further behind would need a full copy before the shard took writes.</summary>
    private const long MemberLagMax = 16 * Megabyte;

    private ParsedInfoReply Info => node.Info;

    public IEnumerable<HealthFinding> Run() =>
        from finding in new[]
        {
            node.IsResponding ? FindBadReplication() : DescribeSilence(),
            FindLoginMismatch() ?? FindOtherPasswords(),
            FindDiskError() ?? FindLowDisk(),
            node.IsMaster ? null : FindSmallReplica(),
            FindUnfinishedRestore(),
            FindClientLimit(),
            FindStrayKeys(),
            FindStuckKeys(),
        }
            .OfType<HealthFinding>().Concat(node.IsMaster ? FindFullMemory() : []).Concat(CredentialHealthCheck.Run(Info))
        let process = finding.Process ?? node.Address
        select finding with { Shard = shard.Name, Process = process, Subject = finding.Subject is { } detail ? $"{process} ({detail})" : process };

    private HealthFinding DescribeSilence()
    {
        if (node.Outlook.RefusesLogin)
        {
            return new("login_refused", ProblemSeverity.Degraded, "A data node refuses the sentinels' login",
                "Give the sentinels its password in sentinel.master-defaults.password.");
        }

        if (shard.IsMember(node) && cluster.Views.Any(view => view.Spares.Any(spare => spare.Address == node.Address)))
        {
            return new("node_empty", ProblemSeverity.Degraded, "A data node runs without its shard's data, and waits for a shard assignment",
                "Leave it running. akkakv cluster plan SENTINEL says when it gets one.");
        }

        if (!node.IsMaster && !shard.IsMember(node))
        {
            return new("node_down", ProblemSeverity.Warning, "A replica outside the quorum is down",
                "Unless it is just moving to another shard, start it or have the sentinels forget it.")
            {
                Commands = [HealthFinding.RedisCli(cluster.SentinelAddress, "sentinel", "forget", shard.Name, node.Address)],
            };
        }

        if (node.Outlook.IsConnected && !node.CountsAsDown)
        {
            return new("node_silent", ProblemSeverity.Degraded, "A data node does not answer INFO",
                "It may be starting, busy or cut off, or the sentinels' user may lack the permission.");
        }

        var replacement = cluster.Newest is { NodesPerShard: > 0 } ? " Or start a new node, which replaces it while the shard has a majority. "
            + "If you have scaled down, akkakv cluster drain NODE --shard frees the remaining nodes of a shard." : "";
        return new(
            "node_down", ProblemSeverity.Degraded, "A data node is down",
            $"Start it again with its files (akkakv node FILE), or check the network.{replacement}")
        {
            Commands = [HealthFinding.Kubectl(node.Address, "describe pod")],
        };
    }

    private HealthFinding? FindBadReplication()
    {
        // Report no replication problem if the master is not serving: its replicas cannot replicate it then, and the master's own problem is already reported.
        if (node.IsMaster || shard.Master.State != ProcessState.Ok || shard.Master.Info["quorum_serving"] == "0")
        {
            return null;
        }

        if (Info["master_link_status"] == "down" && Info["master_sync_in_progress"] != "1" && !node.IsLoading && shard.FindAttached(node) is null)
        {
            var advice = shard.Master.Info.Number("acl_access_denied_auth") > 0
                ? "The master has refused logins: check replication.master-password. The replica's log has the reason."
                : "If this lasts, check the network, replication.master-password and the certificates. The replica's log has the reason.";
            return new("link_down", ProblemSeverity.Degraded, "A replica has no link to its master",
                advice)
            { Commands = [HealthFinding.Kubectl(node.Address, "logs")] };
        }

        if (node.CountsAsDown)
        {
            return new("node_down", ProblemSeverity.Degraded, "A replica answers PING with an error", "The command shows the error.")
            {
                Commands = [Cli("ping")],
            };
        }

        if (node.State == ProcessState.Syncing || (shard.HasQuorum && shard.IsMember(node) && shard.LagOf(node) > MemberLagMax))
        {
            return new("node_syncing", ProblemSeverity.Degraded, "A replica is catching up",
                "Wait for it. The command shows its progress.")
            { Commands = [Cli("info", "replication")] };
        }

        if (shard.FindAttached(node) is { SilentSeconds: > SilentSecondsMax })
        {
            return new("link_down", ProblemSeverity.Degraded, "A replica has stopped confirming its master's writes", "Check the network between them.");
        }

        return Info["slave_data_may_differ"] == "1"
            ? new("data_may_differ", ProblemSeverity.Degraded, "A replica could not execute all of its master's writes",
                "REPLCONF LOST-WRITES LIST names them. REPLICAOF NO ONE, then REPLICAOF to its master, forces a full resynchronisation.")
            : null;
    }

    /// <summary>
    /// Detects a node whose masterauth is not a password that the node itself accepts. Established replication connections survive a password change, so
    /// nothing else reveals the mismatch before the next failover.
    /// </summary>
    private HealthFinding? FindLoginMismatch() => shard.IsWatched && Info["masterauth_mismatch"] == "1"
        ? new("login_mismatch", ProblemSeverity.Degraded, "A data node's masterauth is not a password that it accepts itself, so replication may fail after a "
            + "failover", "Give all nodes the same users and replication.master-password.")
        : null;

    /// <summary>Only masters check the logins of routers' clients, so a password file that one node has missed would show only after a failover.</summary>
    private HealthFinding? FindOtherPasswords()
    {
        var model = (node.IsMaster ? cluster.Shards.FirstOrDefault(other => other.Slots is [_, ..]) ?? shard : shard).Master;
        return node.State == ProcessState.Ok && Info["password_marks"] is { Length: > 0 } own && model.Info["password_marks"] is { Length: > 0 } expected
            && !own.Split(',').Intersect(expected.Split(',')).Any()
            ? new("password_mismatch", ProblemSeverity.Degraded, "The data nodes accept different passwords, so clients may be refused after a failover",
                "Give all data nodes the same passwords, and finish a rotation on all machines.")
            : null;
    }

    private HealthFinding? FindDiskError()
    {
        if (Info["aof_last_write_status"] == "err")
        {
            return Describe("append-only file", stopsWrites: true, retry: null);
        }

        if (Info["quorum_problem"].Contains("quorum.json", StringComparison.Ordinal))
        {
            return Describe("quorum.json", stopsWrites: true, retry: null);
        }

        // INFO does not show whether the node is configured to refuse writes after a failed save, so infer that from whether it has returned MISCONF errors.
        if (Info["rdb_last_bgsave_status"] == "err")
        {
            return Describe("RDB file", stopsWrites: Info["errorstat_MISCONF"].Length > 0, Cli("bgsave"));
        }

        if (Info["aof_last_bgrewrite_status"] == "err")
        {
            return Describe("rewrite of the append-only file", stopsWrites: false, Cli("bgrewriteaof"));
        }

        // Without any of the errors above, only a stall is left.
        return node.CannotWrite ? Describe("it does not respond", stopsWrites: false, retry: null) : null;

        HealthFinding Describe(string file, bool stopsWrites, string? retry) =>
            new("disk_error", stopsWrites && node.IsMaster ? ProblemSeverity.Down : ProblemSeverity.Degraded, "A data node cannot write to its disk",
                "Free some space or repair the disk. The node's log has the error.")
            {
                Subject = file,
                Commands = [retry],
            };
    }

    /// <summary>A rewrite of the append-only file needs room for a second copy of the data before it frees any.</summary>
    private HealthFinding? FindLowDisk() => Info.Integer("disk_size_bytes") is > 0 and var size && Info.Integer("disk_free_bytes") is { } free
        && (size - free >= NearlyFull * size || free < Info.Number("aof_base_size"))
        ? new("disk_low", ProblemSeverity.Warning, "A machine's disk is filling up",
            "Free some space there, or enlarge the disk. Keep a tenth of it free, and at least as much as the data take.")
        { Subject = $"{free / Megabyte} of {size / Megabyte} MB free" }
        : null;

    private IEnumerable<HealthFinding> FindFullMemory()
    {
        var (used, limit, policy) = (ReplicaMemory.CountedBytes(Info), Info.Number("maxmemory"), Info["maxmemory_policy"]);
        var canEvict = policy.StartsWith("volatile", StringComparison.Ordinal) ? ObservedNode.Count(Info, "expires") > 0 : policy != "noeviction";

        // Where a machine has several copies, maxmemory is only this one's share. It may take more, above all while it imports slots.
        var isFull = used >= Full * Math.Max(limit, Info.Number("copy_memory_limit"));
        var isBeingRelieved = !isFull && cluster.Newest?.Moves.Any(move => move.From == shard.Name) == true;
        if (limit == 0 || canEvict || used < NearlyFull * limit || isBeingRelieved)
        {
            return [];
        }

        var (kind, severity, headline) = isFull
            ? ("memory_full", ProblemSeverity.Down, "Memory is full and nothing can be evicted, so writes are refused")
            : ("memory_low", ProblemSeverity.Warning, "Memory is nearly full and nothing can be evicted");
        var full = MachineMemory.FindFull(shard, cluster, isFull ? Full : NearlyFull);
        var raised = (long)Math.Ceiling(1.25 * full.Max(machine => Math.Max(machine.UsedBytes, machine.LimitBytes)) / Megabyte);
        var smaller = shard.Nodes.Where(one => MachineMemory.LimitOf(one) is > 0 and var own && own < raised * Megabyte);
        var advice = cluster.Newest?.ShardsGettingRoom?.Split(' ').Contains(shard.Name) == true
            ? AwaitRoom
            : "Add machines for a shard, or raise max-memory if the machines or containers have room for twice the new limit. "
                + "The command raises it until the next start.";
        var finding = new HealthFinding(kind, severity, headline, advice)
        {
            Commands = [.. smaller.Select(one => HealthFinding.RedisCli(CopyPorts.MachineOf(one.Address), "config", "set", "maxmemory", $"{raised}mb"))],
        };
        return full.Select(machine => finding with { Process = machine.Node.Address });
    }

    private HealthFinding? FindSmallReplica() =>
        (shard.HasQuorum ? shard.IsMember(node) : node.Outlook.IsPromotable) && shard.Master.Info.Integer("maxmemory") is not null
            && ReplicaMemory.IsTooSmall(Info, shard.Master.Info)
            ? new("memory_full", ProblemSeverity.Degraded, "A replica holds more than its max-memory, and would evict keys or refuse writes as the master",
                "Give it as much memory as its master has. Until then, a failover prefers another replica.")
            : null;

    private HealthFinding? FindUnfinishedRestore() => node.IsMaster && Info["restore_incomplete"] == "1"
        ? new("restore_incomplete", ProblemSeverity.Degraded, "A restore is running or was interrupted, so any shard may lack keys",
            "If akkakv restore has ended, run it again. To keep the data as they are, run akkakv copy --promote --force --to ADDRESS.")
        : null;

    private HealthFinding? FindClientLimit() => Info.Integer("maxclients") is > 0 and var limit && Info.Number("connected_clients") >= NearlyFull * limit
        ? new("client_limit", Info.Number("connected_clients") >= limit ? ProblemSeverity.Degraded : ProblemSeverity.Warning,
            "A data node is at or near its limit of clients", "Close connections, or raise gateway.max-clients.")
        {
            Commands = [Cli("config", "set", "maxclients", $"{2 * limit}")],
        }
        : null;

    private HealthFinding? FindStrayKeys() => node.IsMaster && Info.Integer("cluster_stray_keys") is > 0 and var count
        ? new("stray_keys", ProblemSeverity.Warning, "A master holds keys of slots that it does not own",
            "They take memory and are not served. See 'Keys of other shards' in docs/guides/recovery.md.")
        { Subject = $"{count}" }
        : null;

    /// <remarks>The status needs no login, and key names are data. So it gives only the command that lists them.</remarks>
    private HealthFinding? FindStuckKeys() => node.IsMaster && Info.Integer("cross_shard_stuck_keys") is > 0 and var count
        ? new("stuck_keys", ProblemSeverity.Degraded, "Keys are locked by transactions that wait for another shard",
            "Requests for them get TRYAGAIN. Bring the other shard back, or restore the network between the masters. "
                + "The command lists the keys as cross_shard_stuck_names.")
        { Subject = Plural.Of(count, "key"), Commands = [Cli("info", "replication")] }
        : null;

    private string? Cli(params string[] words) => HealthFinding.RedisCli(node.Address, words);
}
