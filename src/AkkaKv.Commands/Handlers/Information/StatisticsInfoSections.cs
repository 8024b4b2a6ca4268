using System.Globalization;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>INFO's sections stats, commandstats, errorstats and latencystats.</summary>
internal sealed class StatisticsInfoSections(
    IServerControl server, AccessControl access, PubSubHub pubSub, TrackingTable trackingTable, MaxMemoryEnforcer memoryLimit, ExpiredKeyRemover expiry,
    Defragmentation defragmentation, NonResettableCounterReader counterReader)
{
    public void WriteStatistics(CommandContext context, InfoText text)
    {
        ServerStatistics statistics = context.Statistics;
        ProcessCounters counters = server.GetCounters();
        NonResettableCounters counted = counterReader.SinceReset(context);
        text.Section("Stats");
        text.Field("total_connections_received", statistics.ConnectionsReceived);
        text.Field("total_commands_processed", statistics.CommandsProcessed);
        text.Field("instantaneous_ops_per_sec", statistics.Commands.PerSecond);
        text.Field("total_net_input_bytes", counted.InputBytes);
        text.Field("total_net_output_bytes", counted.OutputBytes);
        text.Field("total_net_repl_input_bytes", counted.ReplicationInputBytes);
        text.Field("total_net_repl_output_bytes", counted.ReplicationOutputBytes);
        text.Fraction("instantaneous_input_kbps", statistics.InputBytes.PerSecond / 1024.0);
        text.Fraction("instantaneous_output_kbps", statistics.OutputBytes.PerSecond / 1024.0);
        text.Fraction("instantaneous_input_repl_kbps", statistics.ReplicationInputBytes.PerSecond / 1024.0);
        text.Fraction("instantaneous_output_repl_kbps", statistics.ReplicationOutputBytes.PerSecond / 1024.0);
        text.Field("rejected_connections", statistics.ConnectionsRejected);
        text.Field("sync_full", counted.SyncFull);
        text.Field("sync_partial_ok", counted.SyncPartialOk);
        text.Field("sync_partial_err", counted.SyncPartialErr);
        text.Field("expired_keys", statistics.ExpiredKeys);
        text.Field("expired_subkeys", statistics.ExpiredFields);
        text.Field("expired_fields", statistics.ExpiredFields);
        text.Fraction("expired_stale_perc", expiry.EstimateStalePercent(context.NowMs));
        text.Field("expired_time_cap_reached_count", statistics.ExpiryCyclesCutShort);
        text.Field("expire_cycle_cpu_milliseconds", statistics.ExpiryCycleNanoseconds / 1_000_000);
        text.Field("evicted_keys", statistics.EvictedKeys);
        text.Field("evicted_clients", statistics.EvictedClients);
        text.Field("evicted_scripts", context.Statistics.EvictedScripts);
        text.Field("total_eviction_exceeded_time", memoryLimit.ExceededMs);
        text.Field("current_eviction_exceeded_time", memoryLimit.CurrentlyExceededMs);
        text.Field("keyspace_hits", statistics.KeyspaceHits);
        text.Field("keyspace_misses", statistics.KeyspaceMisses);
        text.Field("pubsub_channels", pubSub.Channels.Count);
        text.Field("pubsub_patterns", pubSub.PatternCount);
        text.Field("pubsubshard_channels", pubSub.ShardChannels.Count);
        text.Field("latest_fork_usec", 0);
        text.Field("total_forks", 0);
        text.Field("migrate_cached_sockets", 0);
        text.Field("slave_expires_tracked_keys", expiry.WritableReplicaExpiry.Count);
        text.Field("active_defrag_hits", counted.DefragmentationMoves);
        text.Field("active_defrag_misses", counted.DefragmentationMisses);
        text.Field("active_defrag_key_hits", counted.DefragmentationMoves);
        text.Field("active_defrag_key_misses", counted.DefragmentationMisses);
        text.Field("total_active_defrag_time", counted.DefragmentationMs);
        text.Field("current_active_defrag_time", defragmentation.CurrentMs);
        text.Field("tracking_total_keys", trackingTable.KeyCount);
        text.Field("tracking_total_items", trackingTable.ItemCount);
        text.Field("tracking_total_prefixes", trackingTable.PrefixCount);
        text.Field("unexpected_error_replies", statistics.UnexpectedErrorReplies);
        text.Field("total_error_replies", statistics.ErrorReplies);
        text.Field("dump_payload_sanitizations", 0);
        text.Field("total_reads_processed", counted.Reads);
        text.Field("total_writes_processed", counted.Writes);
        text.Field("io_threaded_reads_processed", 0);
        text.Field("io_threaded_writes_processed", 0);
        text.Field("client_query_buffer_limit_disconnections", statistics.QueryLimitDisconnections);
        text.Field("client_output_buffer_limit_disconnections", statistics.OutputLimitDisconnections);
        text.Field("reply_buffer_shrinks", 0);
        text.Field("reply_buffer_expands", 0);
        text.Field("eventloop_cycles", statistics.TurnCount);
        text.Field("eventloop_duration_sum", (long)statistics.TurnTime.TotalMicroseconds);
        text.Field("instantaneous_eventloop_cycles_per_sec", statistics.Turns.PerSecond);
        text.Field("instantaneous_eventloop_duration_usec", statistics.TurnMicroseconds.PerSecond / Math.Max(1, statistics.Turns.PerSecond));
        text.Field("acl_access_denied_auth", access.Log.TotalOf(AclDenialReason.Login));
        text.Field("acl_access_denied_cmd", access.Log.TotalOf(AclDenialReason.Command));
        text.Field("acl_access_denied_key", access.Log.TotalOf(AclDenialReason.Key));
        text.Field("acl_access_denied_channel", access.Log.TotalOf(AclDenialReason.Channel));
        text.Field("acl_access_denied_db", access.Log.TotalOf(AclDenialReason.Database));
        text.Field("acl_access_denied_tls_cert", access.Log.TotalOf(AclDenialReason.Certificate));

        // Fields that Redis lacks: the number of garbage collections and their pause times.
        text.Field("gc_collections", counters.Collections);
        text.Field("gc_pause_total_usec", (long)counters.CollectionPauses.TotalMicroseconds);
        text.Field("gc_pause_max_usec", (long)statistics.LongestCollectionPause.TotalMicroseconds);

        // Two INFO fields that Redis lacks: the longest wall-clock time and the longest CPU time that the keyspace has spent on one message. All clients wait
        // during that time.
        text.Field("turn_max_usec", (long)statistics.LongestTurn.TotalMicroseconds);
        text.Field("turn_max_cpu_usec", (long)statistics.LongestTurnProcessorTime.TotalMicroseconds);
    }

    public static void WriteCommands(CommandContext context, InfoText text)
    {
        text.Section("Commandstats");
        foreach (CommandRow row in ShownRows(context))
        {
            CommandStatistics figures = context.Statistics.Of(row);
            if (figures.Calls == 0 && figures.Rejected == 0)
            {
                continue;
            }

            double microseconds = figures.Nanoseconds / 1000.0;
            double perCall = figures.Calls == 0 ? 0 : microseconds / figures.Calls;
            text.Field(
                "cmdstat_" + row.FullName,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"calls={figures.Calls},usec={(long)microseconds},usec_per_call={perCall:0.00},rejected_calls={figures.Rejected},"
                        + $"failed_calls={figures.Failed}"));
        }
    }

    public static void WriteLatencies(CommandContext context, InfoText text)
    {
        text.Section("Latencystats");
        foreach (CommandRow row in ShownRows(context))
        {
            if (context.Statistics.HistogramOf(row) is not { } histogram)
            {
                continue;
            }

            IEnumerable<string> shown = context.Settings.LatencyPercentiles.Select(
                percent => string.Create(CultureInfo.InvariantCulture, $"p{percent}={histogram.PercentileMicroseconds(percent):F3}"));
            text.Field("latency_percentiles_usec_" + row.FullName, string.Join(',', shown));
        }
    }

    public static void WriteErrors(CommandContext context, InfoText text)
    {
        text.Section("Errorstats");
        foreach ((string code, long count) in context.Statistics.Errors.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            // Replace '#' and ':' in the error code, because a script can return any code, and those characters would break INFO's line format.
            text.Field("errorstat_" + code.Replace('#', '_').Replace(':', '_'), string.Create(CultureInfo.InvariantCulture, $"count={count}"));
        }
    }

    /// <summary>A router's client does not see the command with which the cluster's processes talk to each other.</summary>
    private static IEnumerable<CommandRow> ShownRows(CommandContext context) =>
        CommandTable.Default.RowsAndSubcommands.Where(row => row != KnownCommands.Routed || !context.Session.IsRouted);
}
