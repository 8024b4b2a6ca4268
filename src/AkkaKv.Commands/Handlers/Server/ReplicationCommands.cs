using System.Text;
using AkkaKv.Commands.Handlers.Connection;
using AkkaKv.Definitions;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Dispatch;
using AkkaKv.Engine.Feeds;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Storage;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>ROLE, REPLICAOF and WAIT, plus PSYNC, SYNC and REPLCONF, which are passed on to the server's replication code.</summary>
internal sealed class ReplicationCommands(
    IServerControl server, IReplicationControl replication, ScriptEngine scripts, BlockedSessions blockedSessions, ConnectionAdmission admission,
    DemotedMasterClients demotedClients, SlotMoveWriteTagger moveMarks, RouterResults results, RoundRecords rounds, ShardPlacement placement,
    FeedOutboxes outboxes, PendingCatalogWrites catalogWrites)
{
    public void Role(CommandContext context)
    {
        ReplicationStatusInfo facts = replication.GetFacts();
        ReplyWriter reply = context.Reply;
        if (facts.Master is { } master)
        {
            reply.Array(5);
            reply.Bulk("slave"u8);
            reply.Bulk(master.Host);
            reply.Integer(master.Port);
            reply.Bulk(master.State);
            reply.Integer(master.State == "connected" ? facts.Offset : -1);
            return;
        }

        ConnectedReplicaInfo[] online = [.. facts.Replicas.Where(replica => replica.State == "online")];
        reply.Array(3);
        reply.Bulk("master"u8);
        reply.Integer(facts.Offset);
        reply.Array(online.Length);
        foreach (ConnectedReplicaInfo replica in online)
        {
            reply.Array(3);
            reply.Bulk(replica.Host);
            reply.BulkInteger(replica.Port);
            reply.BulkInteger(replica.Offset);
        }
    }

    public void ReplicaOf(CommandContext context)
    {
        if (replication.RefusesOrder(context.Session) is { } refusal)
        {
            context.Reply.Error(refusal);
            return;
        }

        if (replication.IsFailingOver)
        {
            context.Reply.Error("ERR REPLICAOF not allowed while failing over."u8);
            return;
        }

        string? error;
        demotedClients.RoleChangeClient = context.Session;
        if (context.IsWord(1, "NO"u8) && context.IsWord(2, "ONE"u8))
        {
            error = replication.ReplicaOf(null, 0);
        }
        else
        {
            if (!DecimalNumber.TryParse(context.Args[2], out long port)
                || !(port is >= 0 and <= 65535 || (context.Settings.ClusterSecret.Value.IsSet && CopyPorts.IsValid(port))))
            {
                context.Reply.Error("ERR Invalid master port"u8);
                return;
            }

            string host = Encoding.UTF8.GetString(context.Args[1]);
            if (replication.GetFacts().Master is { } master && master.Port == port && master.Host.Equals(host, StringComparison.OrdinalIgnoreCase))
            {
                replication.EndBackOff();
                context.Reply.SimpleString("OK Already connected to specified master"u8);
                return;
            }

            error = CheckMasterShard(context, host, (int)port) ?? replication.ReplicaOf(context.Session, host, (int)port);
        }

        context.ReplyOkUnless(error);
    }

    /// <summary>
    /// Checks the master named in REPLICAOF. Returns an error if this cluster node may not replicate from it, for example because it belongs to another shard;
    /// otherwise null.
    /// </summary>
    private static string? CheckMasterShard(CommandContext context, string host, int port)
    {
        if (context.Cluster is not { } cluster)
        {
            return null;
        }

        // Refuse REPLICAOF while this node belongs to no shard. Otherwise a sentinel with outdated information could attach the node to its old shard again.
        if (cluster is { IsAssignedBySentinels: true, ShardName.Length: 0 })
        {
            return "ERR This node belongs to no shard; use CLUSTER REPLICATE to assign it to one";
        }

        return cluster.View is { Map: { } map } view
            && view.Shards.FirstOrDefault(shard => shard.Name != cluster.ShardName && shard.Master.Port == port && shard.Master.Host == host
            && map.RangesOf(shard.Name).Count > 0) is { } other
            ? $"ERR {host}:{port} is the master of {other.Name}, and this node belongs to {cluster.ShardName}"
            : CheckExternalMaster(context, cluster, host, port);
    }

    /// <summary>
    /// Refuses REPLICAOF from a shard's master to a server outside the cluster: the sentinels would replace that master, and the data that it copied would be
    /// lost. A sentinel's REPLICAOF is allowed, because it may name a cluster node that this node does not know yet.
    /// </summary>
    private static string? CheckExternalMaster(CommandContext context, ClusterState cluster, string host, int port) =>
        context.IsOnReplica || context.Session.IsSentinel || cluster.View.Find(cluster.ShardName)?.Master.Id != cluster.Self.Id
        || !cluster.View.HasOrAwaitsSlots(cluster.ShardName) || cluster.View.Shards.Any(shard => shard.Has(host, port))
            ? null
            : $"ERR This node is the master of {cluster.ShardName} and cannot follow a server outside of its cluster. "
                + $"To bring in that server's data, use 'akkakv copy'";

    public void Synchronize(CommandContext context) => replication.BeginSync(context.Session, context.Args);

    public void Configure(CommandContext context)
    {
        if (context.Args.Count > 2 && context.IsWord(1, "listening-port"u8) && !context.Session.IsRouted)
        {
            admission.Recognize(context.Session);
        }

        if (!StreamRecordHandler.TryExecute(context, scripts.Shared, results, rounds, placement, moveMarks, outboxes, catalogWrites)
            && !ScriptsAsCommands.TryTakeMark(scripts.Cache, context.Session, context.Args))
        {
            replication.ReplicaConfiguration(context.Session, context.Args);
        }
    }

    public void Wait(CommandContext context)
    {
        if (replication.IsReplica)
        {
            context.Reply.Error("ERR WAIT cannot be used with replica instances."u8);
            return;
        }

        if (!context.TryReadInteger(1, out long replicas) || !ClientPauseCommands.TryReadTimeout(context, 2, out long timeoutMs))
        {
            return;
        }

        ClientSession session = context.Session;
        int acknowledged = replication.CountReplicasAt(session.WriteOffset);
        if (acknowledged >= replicas || !context.MayWait)
        {
            context.Reply.Integer(acknowledged);
            return;
        }

        long deadlineMs = timeoutMs == 0 || timeoutMs > long.MaxValue - context.NowMs ? long.MaxValue : context.NowMs + timeoutMs;
        context.Block(new BlockedForReplicas((int)Math.Min(replicas, int.MaxValue), session.WriteOffset) { DeadlineMs = deadlineMs });
        replication.RequestAcknowledgements();
    }

    public void WaitAof(CommandContext context)
    {
        if (!context.TryReadInteger(1, out long local) || !context.TryReadInteger(2, out long replicas))
        {
            return;
        }

        if (local is < 0 or > 1)
        {
            context.Reply.Error("ERR value is out of range, value must between 0 and 1"u8);
            return;
        }

        if (replicas < 0)
        {
            context.Reply.Error(CommonErrorReplies.NotPositive);
            return;
        }

        if (!ClientPauseCommands.TryReadTimeout(context, 3, out long timeoutMs))
        {
            return;
        }

        if (replication.IsReplica)
        {
            context.Reply.Error(
                "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated."u8);
            return;
        }

        AofStatusInfo aof = server.GetAof();
        if (local > 0 && !aof.IsEnabled)
        {
            context.Reply.Error("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."u8);
            return;
        }

        ClientSession session = context.Session;
        long deadlineMs = timeoutMs == 0 || timeoutMs > long.MaxValue - context.NowMs ? long.MaxValue : context.NowMs + timeoutMs;

        // WAITAOF waits until the append-only file is fsynced up to its current end. That includes later writes by other clients, but one fsync covers them
        // all.
        var wait = new BlockedForFsync(local > 0, (int)Math.Min(replicas, int.MaxValue), aof.EndOffset, session.WriteOffset) { DeadlineMs = deadlineMs };
        (int localNow, int replicasNow) = blockedSessions.CountFsyncs(wait);
        if ((localNow >= local && replicasNow >= replicas) || !context.MayWait)
        {
            blockedSessions.ReplyFsyncs(session, wait);
            return;
        }

        context.Block(wait);
        server.AwaitFsync();
        if (replicas > 0)
        {
            replication.RequestAcknowledgements();
        }
    }
}
