using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Placement;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>INFO's replication section, with the fields of Redis 7.0, because both our sentinels and Redis's parse it.</summary>
internal sealed class ReplicationInfoSection(
    IServerControl server, IReplicationControl replication, NonKeyStateTransfer definitions, CrossShardTransactions crossShard, ShardPlacement rules)
{
    private const int StuckNamesMax = 10;
    private const int NameBytesMax = 64;

    public void Write(CommandContext context, InfoText text)
    {
        ReplicationStatusInfo facts = replication.GetFacts();
        ServerSettings settings = context.Settings;
        text.Section("Replication");
        text.Field("role", facts.Master is null ? "master" : "slave");
        if (facts.Master is { } master)
        {
            WriteMaster(context, text, facts, master);
        }

        text.Field("connected_slaves", facts.Replicas.Count);
        if (settings.MinReplicasToWrite > 0 && settings.MinReplicasMaxLagSeconds > 0)
        {
            text.Field("min_slaves_good_slaves", replication.CountReplicasWithin(settings.MinReplicasMaxLagSeconds));

            // Redis has no min_replicas_to_write field, so write it only if it is above 1. The presence of min_slaves_good_slaves already implies a value of at
            // least 1.
            if (settings.MinReplicasToWrite > 1)
            {
                text.Field("min_replicas_to_write", settings.MinReplicasToWrite);
            }
        }

        for (int i = 0; i < facts.Replicas.Count; i++)
        {
            ConnectedReplicaInfo replica = facts.Replicas[i];
            text.Field(
                string.Create(CultureInfo.InvariantCulture, $"slave{i}"),
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"ip={replica.Host},port={replica.Port},state={replica.State},offset={replica.Offset},lag={replica.LagSeconds}"));
        }

        if ((facts.Master is not null || facts.Replicas.Count > 0) && facts.FeatureLevel < FeatureLevels.MemberIdentity
            && definitions.Passwords.RefusesOwnLogin)
        {
            text.Flag("masterauth_mismatch", true);
        }

        if (context.Session.IsMember)
        {
            text.Field("password_marks", definitions.Passwords.ComputeSharedMarks());
        }

        if (facts.Observers > 0)
        {
            text.Field("connected_observers", facts.Observers);
        }

        text.Field("master_failover_state", facts.FailoverState);
        if (facts.ClusterId.Length > 0)
        {
            text.Field("cluster_id", facts.ClusterId);
            text.Field("feature_level", facts.FeatureLevel);
            text.Field("feature_level_supported", FeatureLevels.Supported);
            text.Field("lost_links_replica", context.Statistics.LostReplicaLinks);
            text.Field("lost_links_master", context.Statistics.LostMasterLinks);
        }

        if (facts.Lease is { } lease)
        {
            text.Field("write_lease", lease.Right switch { MasterWritePermission.Granted => "held", MasterWritePermission.Awaited => "awaited", _ => "lost" });
            text.Field("write_lease_remaining_ms", lease.RemainingMs);
            text.Field("write_lease_sentinels", lease.Sentinels);
        }

        if (facts.Quorum is { } quorum)
        {
            WriteQuorum(text, quorum);
            WriteCrossShard(text);
        }

        if (context.Cluster?.Placement is { Prefixes.Count: > 0 } placement)
        {
            text.Field("placement_rules", placement.ToString());
        }

        if (PlacementChange.ChangingPrefixes(rules.State) is { Length: > 0 } changing)
        {
            text.Field("placement_changing", changing);
        }

        text.Field("master_replid", facts.ReplicationId);
        text.Field("master_replid2", facts.ReplicationId2);
        text.Field("master_repl_offset", facts.Offset);
        text.Field("second_repl_offset", facts.SecondOffset);
        text.Flag("repl_backlog_active", facts.BacklogActive);
        text.Field("repl_backlog_size", facts.BacklogSize);
        text.Field("repl_backlog_first_byte_offset", facts.BacklogFirstByteOffset);
        text.Field("repl_backlog_histlen", facts.BacklogHistoryLength);
    }

    private void WriteCrossShard(InfoText text)
    {
        if (crossShard.Peers is not null)
        {
            text.Field("cross_shard_requests", crossShard.Statistics.Requests);
            text.Field("cross_shard_rounds", crossShard.Statistics.Rounds);
            text.Field("cross_shard_retries", crossShard.Statistics.Retries);
            text.Field("cross_shard_lock_waits", crossShard.Statistics.LockWaits);
            text.Field("cross_shard_open_rounds", crossShard.Records.Parts.Count + crossShard.Records.Decided.Count);
            text.Field("cross_shard_locked_keys", crossShard.Locks.KeyCount);
            text.Field("cross_shard_stuck_keys", crossShard.Locks.StuckKeyCount);
            if (crossShard.Locks.StuckKeys.Distinct().Take(StuckNamesMax).Select(key => Show(key.Span)).ToList() is { Count: > 0 } names)
            {
                text.Field("cross_shard_stuck_names", string.Join(' ', names));
            }
        }
    }

    /// <summary>A key as one printable word. Commas and = are escaped too, because client libraries would read the value as a list of pairs.</summary>
    private static string Show(ReadOnlySpan<byte> key)
    {
        string start = Encoding.Latin1.GetString(key[..Math.Min(key.Length, NameBytesMax)]);
        string word = string.Concat(start.Select(one => one is > ' ' and <= '~' and not ('\\' or '=' or ',') ? $"{one}" : $"\\x{(int)one:x2}"));
        return key.IsEmpty ? "\"\"" : key.Length > NameBytesMax ? $"{word}..." : word;
    }

    private static void WriteQuorum(InfoText text, QuorumStatusInfo quorum)
    {
        text.Field("quorum_standing", quorum.MemberState);
        text.Field("quorum_shard", quorum.ShardName);
        if (quorum.Present is { } present)
        {
            text.Field("quorum_nodes_present", string.Create(CultureInfo.InvariantCulture, $"{present}/{quorum.Members}"));
            text.Flag("quorum_serving", quorum.IsServing == true);
            text.Flag("quorum_replaces_lease", quorum.ServesWithoutLease);
            text.Field("quorum_committed_offset", quorum.CommittedOffset ?? -1);
        }

        if (quorum.CatchingUp.Count > 0)
        {
            text.Field("quorum_catching_up", string.Join(' ', quorum.CatchingUp));
        }

        if (quorum.LastPowerLoss is { } loss)
        {
            text.Field("quorum_writes_missing_from", loss.WritesMissingFrom);
            text.Field("quorum_resumed_at", loss.ResumedAt);
        }

        if (quorum.Problem is { } problem)
        {
            text.Field("quorum_problem", problem);
        }
    }

    private void WriteMaster(CommandContext context, InfoText text, ReplicationStatusInfo facts, MasterLinkInfo master)
    {
        ServerSettings settings = context.Settings;
        bool isUp = master.State == "connected";
        text.Field("master_host", master.Host);
        text.Field("master_port", master.Port);
        text.Field("master_link_status", isUp ? "up" : "down");
        text.Field("master_last_io_seconds_ago", master.LastIoSecondsAgo);
        text.Flag("master_sync_in_progress", master.SyncInProgress);
        text.Field("slave_read_repl_offset", master.ReadOffset);
        text.Field("slave_repl_offset", facts.Offset);
        if (master.SyncInProgress)
        {
            double percent = master.SyncTotalBytes > 0 ? 100.0 * master.SyncReadBytes / master.SyncTotalBytes : 0;
            text.Field("master_sync_total_bytes", master.SyncTotalBytes);
            text.Field("master_sync_read_bytes", master.SyncReadBytes);
            text.Field("master_sync_left_bytes", master.SyncTotalBytes - master.SyncReadBytes);
            text.Fraction("master_sync_perc", percent);
            text.Field("master_sync_last_io_seconds_ago", master.SyncLastIoSecondsAgo);
        }

        if (!isUp)
        {
            text.Field("master_link_down_since_seconds", master.DownSinceSeconds);
        }

        // Redis has no slave_data_may_differ field, so write it only when it is true. INFO then matches Redis's in normal operation.
        if (master.MayDiffer)
        {
            text.Flag("slave_data_may_differ", true);
        }

        if (server.CannotWrite)
        {
            text.Flag("slave_cannot_write", true);
        }

        text.Field("slave_priority", settings.PromotionPriority(context.Cluster is not null));
        text.Flag("slave_read_only", settings.ReplicaReadOnly);
        text.Flag("replica_announced", settings.ReplicaAnnounced);
    }
}
