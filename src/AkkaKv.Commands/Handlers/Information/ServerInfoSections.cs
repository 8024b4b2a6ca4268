using System.Globalization;
using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>INFO's sections on the process: server, clients, persistence, cpu, modules, cluster, keyspace.</summary>
internal sealed class ServerInfoSections(
    IServerControl server, SessionRegistry sessions, ForeignSlotKeys foreignKeys, TrackingTable trackingTable, BlockedSessions blockedSessions,
    WatchedKeys watchedKeys, CommandPauseState pause, Func<IClusterStatusSource?> getStatus, NonResettableCounterReader counterReader,
    Func<ClientSession> getRunningSession)
{
    private const int RecentMovesMax = 8;

    /// <summary>The largest buffers of all clients stay valid for this long per client. Otherwise a crowd that each sends INFO costs quadratic time.</summary>
    private const long BuffersValidNanoseconds = 100_000;

    private (long Input, long Output, long UntilNanoseconds) _largestBuffers = (0, 0, long.MinValue);

    public void WriteServer(CommandContext context, InfoText text)
    {
        ServerProcessInfo facts = server.Facts;
        long uptimeSeconds = Math.Max(0, (context.NowMs - facts.StartedAtMs) / 1000);
        text.Section("Server");
        text.Field("redis_version", context.Settings.RedisVersion.Number());
        text.Field("redis_git_sha1", "00000000");
        text.Field("redis_git_dirty", 0);
        text.Field("redis_build_id", facts.BuildId);
        text.Field("redis_mode", context.VisibleCluster is null ? "standalone" : "cluster");
        text.Field("akkakv_version", facts.ProductVersion);
        (bool expiresSoon, long secondsLeft, bool hasReloadFailed) = getStatus()?.CredentialWarnings ?? default;
        if (expiresSoon || hasReloadFailed)
        {
            text.Flag("certificate_expires_soon", expiresSoon);
            text.Flag("credential_reload_failed", hasReloadFailed);
        }

        if (expiresSoon)
        {
            text.Field("certificate_expires_in_seconds", Math.Max(0, secondsLeft));
        }

        if (getStatus()?.BackupReport is { } backup)
        {
            text.Field(IClusterStatusSource.BackupField, backup);
        }

        text.Field("os", facts.OperatingSystem);
        text.Field("arch_bits", 8 * IntPtr.Size);
        text.Field("multiplexing_api", facts.MultiplexingApi);
        text.Field("process_id", facts.ProcessId);
        text.Field("process_supervised", "no");
        text.Field("run_id", facts.RunId);
        text.Field("tcp_port", facts.Port);
        text.Field("server_time_usec", server.UnixTimeMicroseconds);
        text.Field("uptime_in_seconds", uptimeSeconds);
        text.Field("uptime_in_days", uptimeSeconds / 86400);
        text.Field("hz", context.Settings.Hz);
        text.Field("configured_hz", context.Settings.Hz);
        text.Field("lru_clock", KeyLastAccessClock.At(context.NowMs));
        text.Field("executable", facts.Executable);
        text.Field("config_file", facts.ConfigurationFile);
        text.Field("io_threads_active", context.Settings.Get(Setting.IoThreads) > 1 ? 1 : 0);
        text.Field("availability_zone", context.Settings.Get(Setting.AvailabilityZone));
        PortAndTlsInfoFields.WriteListeners(context.Settings, text);
    }

    public void WriteClients(CommandContext context, InfoText text)
    {
        SessionCensus census = sessions.Census;
        (long maxInput, long maxOutput) = FindLargestBuffers(context.Session);
        text.Section("Clients");
        text.Field("connected_clients", getRunningSession().Router is null ? census.Normal : census.ListedForRouters);
        if (getRunningSession().Router is null && census.Normal > census.ListedForRouters)
        {
            text.Field("internal_clients", census.Normal - census.ListedForRouters);
        }

        text.Field("cluster_connections", 0);
        text.Field("maxclients", context.Settings.MaxClients);
        text.Field("client_recent_max_input_buffer", maxInput);
        text.Field("client_recent_max_output_buffer", maxOutput);
        text.Field("blocked_clients", blockedSessions.Count);
        text.Field("tracking_clients", trackingTable.ClientCount);
        text.Field("pubsub_clients", census.Subscribers.Count);
        text.Field("watching_clients", census.Watching);
        text.Field("clients_in_timeout_table", blockedSessions.TimedCount);
        text.Field("total_watched_keys", watchedKeys.KeyCount);
        text.Field("total_blocking_keys", context.AwaitedKeys.Count);
        text.Field("total_blocking_keys_on_nokey", context.AwaitedKeys.CountAwaitedForLoss);
        WritePause(pause, context.NowMs, text);
    }

    /// <summary>The other clients are visited only if some of them hold input or output.</summary>
    private (long Input, long Output) FindLargestBuffers(ClientSession asker)
    {
        bool visitsAll = server.ConnectionMemory > 0;
        if (visitsAll && server.TimestampNanoseconds < _largestBuffers.UntilNanoseconds)
        {
            return (_largestBuffers.Input, _largestBuffers.Output);
        }

        (long input, long output) = (0, 0);
        foreach (ClientSession session in visitsAll ? sessions.InAnyOrder : sessions.Census.Replicas.Append(asker))
        {
            ConnectionBufferSizes buffers = session.Host.Buffers;
            (input, output) = (Math.Max(input, buffers.Received), Math.Max(output, buffers.Unsent + session.Output.Length));
        }

        if (visitsAll)
        {
            _largestBuffers = (input, output, server.TimestampNanoseconds + (sessions.Count * BuffersValidNanoseconds));
        }

        return (input, output);
    }

    /// <summary>
    /// Writes Valkey's INFO fields about paused clients. A master that pauses writes while waiting for its lease is reported as <c>failover_in_progress</c>.
    /// Only CLIENT PAUSE has a known end time; the lease and failover pauses do not.
    /// </summary>
    private static void WritePause(CommandPauseState pause, long nowMs, InfoText text)
    {
        long remainingMs = pause.RemainingMs(nowMs);
        string ownReason = pause.IsForShutdown ? "shutdown_in_progress" : "failover_in_progress";
        text.Field("paused_reason", remainingMs > 0 ? "client_pause" : pause.IsActive(nowMs) ? ownReason : "none");
        text.Field("paused_actions", pause.HoldsAllCommands(nowMs) ? "all" : pause.IsActive(nowMs) ? "write" : "none");
        text.Field("paused_timeout_milliseconds", remainingMs);
    }

    public void WritePersistence(CommandContext context, InfoText text)
    {
        RdbSaveInfo facts = server.GetPersistence();
        LoadingProgressInfo? loading = server.Loading;
        NonResettableCounters counted = counterReader.SinceReset(context);
        text.Section("Persistence");
        text.Flag("loading", loading is not null);
        text.Field("async_loading", 0);
        text.Flag("restore_incomplete", loading is null && ImportMarkerKeys.ShowsUnfinishedRestore(context));
        StandbyCommands.WriteInfo(context, text, isLoaded: loading is null);
        text.Field("current_save_keys_processed", facts.CurrentSaveKeys);
        text.Field("current_save_keys_total", facts.CurrentSaveKeysTotal);
        text.Field("rdb_changes_since_last_save", context.Effects.Changes - facts.ChangesAtLastSave);
        text.Flag("rdb_bgsave_in_progress", facts.SaveInProgress);
        text.Field("rdb_last_save_time", facts.LastSaveSeconds);
        text.Field("rdb_last_bgsave_status", facts.LastSaveOk ? "ok" : "err");
        text.Field("rdb_last_bgsave_time_sec", facts.LastSaveDurationSeconds);
        text.Field("rdb_current_bgsave_time_sec", facts.CurrentSaveDurationSeconds);
        text.Field("rdb_saves", counted.Saves);
        text.Field("rdb_last_load_keys_expired", facts.ExpiredKeysAtLoad);
        text.Field("rdb_last_load_keys_loaded", facts.LoadedKeys);
        WriteAof(server.GetAof(), counted, text);
        if (server.GetDiskSpace() is { } space)
        {
            text.Field("disk_size_bytes", space.SizeBytes);
            text.Field("disk_free_bytes", space.FreeBytes);
        }

        if (server.IsDiskStalled)
        {
            text.Flag("disk_stalled", true);
        }

        if (loading is null)
        {
            return;
        }

        long elapsedSeconds = Math.Max(0, (context.NowMs - loading.StartedAtMs) / 1000);
        double share = loading.TotalBytes > 0 ? (double)loading.LoadedBytes / loading.TotalBytes : 0;
        text.Field("loading_start_time", loading.StartedAtMs / 1000);
        text.Field("loading_total_bytes", loading.TotalBytes);
        text.Field("loading_loaded_bytes", loading.LoadedBytes);
        text.Fraction("loading_loaded_perc", share * 100);
        text.Field("loading_eta_seconds", share > 0 ? (long)Math.Ceiling(elapsedSeconds * (1 - share) / share) : 1);
    }

    private static void WriteAof(AofStatusInfo facts, in NonResettableCounters counted, InfoText text)
    {
        text.Flag("aof_enabled", facts.IsEnabled);
        text.Flag("aof_rewrite_in_progress", facts.RewriteInProgress);
        text.Flag("aof_rewrite_scheduled", facts.RewriteScheduled);
        text.Field("aof_last_rewrite_time_sec", facts.LastRewriteSeconds);
        text.Field("aof_current_rewrite_time_sec", facts.CurrentRewriteSeconds);
        text.Field("aof_last_bgrewrite_status", facts.LastRewriteOk ? "ok" : "err");
        text.Field("aof_rewrites", counted.AofRewrites);
        text.Field("aof_rewrites_consecutive_failures", facts.ConsecutiveFailures);
        text.Field("aof_last_write_status", facts.LastWriteOk ? "ok" : "err");
        if (!facts.IsEnabled)
        {
            return;
        }

        text.Field("aof_current_size", facts.CurrentSize);
        text.Field("aof_base_size", facts.BaseSize);
        text.Flag("aof_pending_rewrite", facts.RewriteScheduled && !facts.IsComplete);
        text.Field("aof_buffer_length", facts.BufferLength);
        text.Field("aof_pending_bio_fsync", facts.PendingFsyncs);
        text.Field("aof_delayed_fsync", counted.DelayedFsyncs);
    }

    public void WriteProcessor(CommandContext context, InfoText text)
    {
        ProcessCounters counters = server.GetCounters();
        text.Section("CPU");
        text.Fraction("used_cpu_sys", counters.SystemCpuSeconds, 6);
        text.Fraction("used_cpu_user", counters.UserCpuSeconds, 6);
        text.Fraction("used_cpu_sys_children", 0, 6);
        text.Fraction("used_cpu_user_children", 0, 6);
    }

    /// <summary>
    /// Writes INFO's Modules section. Routers of earlier releases disconnect a client if a shard's INFO repeats a field name, so in a sharded cluster the
    /// <c>module</c> fields sent to a router are numbered. The router removes the numbers.
    /// </summary>
    public static void WriteModules(CommandContext context, InfoText text)
    {
        text.Section("Modules");
        bool isForRouter = context.Cluster is not null && context.Session is { IsRouted: true };
        foreach ((int index, BuiltInModule module) in BuiltInModule.All.Index())
        {
            text.Field(isForRouter ? $"module{index}" : "module",
                $"name={module.Name},ver={module.Version},api=1,filters=0,usedby=[],using=[],options=[{module.Options}]");
        }
    }

    public void WriteCluster(CommandContext context, InfoText text)
    {
        text.Section("Cluster");
        text.Flag("cluster_enabled", context.VisibleCluster is not null);
        if (context.VisibleCluster is not null)
        {
            text.Field("cluster_foreign_keys", foreignKeys.CountAll());
            text.Field("cluster_stray_keys", foreignKeys.CountStray());
            string moves = string.Join(' ', server.GetSlotMoves().Where(report => report.State == "success").Take(RecentMovesMax).Select(report =>
                string.Create(
                    CultureInfo.InvariantCulture, $"ended_ms={report.ChangedAtMs},to={report.Move.To},slots={report.Move.Slots.Sum(range => range.Count)}")));
            if (moves.Length > 0)
            {
                text.Field("cluster_recent_moves", moves);
            }
        }
    }

    public void WriteKeyspace(CommandContext context, InfoText text)
    {
        text.Section("Keyspace");
        for (int i = 0; i < context.Store.DatabaseCount; i++)
        {
            Database database = context.Store[i];
            long keys = database.Count - foreignKeys.CountIn(database);
            if (keys > 0)
            {
                string facts = string.Create(
                    CultureInfo.InvariantCulture, $"keys={keys},expires={Math.Min(keys, database.ExpiringCount)},avg_ttl={AverageTtl(context, database)}");
                if (database.ExpiringHashCount > 0 || context.Settings.RepliesAsRedis8)
                {
                    // Redis 7.4 added the subexpiry field to INFO keyspace. In Redis 7.0 mode it is shown only if some hash fields have expiry times.
                    facts += string.Create(CultureInfo.InvariantCulture, $",subexpiry={Math.Min(keys, database.ExpiringHashCount)}");
                }

                text.Field(string.Create(CultureInfo.InvariantCulture, $"db{i}"), facts);
            }
        }
    }

    /// <summary>The mean time to live of a few sampled keys in milliseconds: an estimate, as in Redis.</summary>
    private static long AverageTtl(CommandContext context, Database database)
    {
        const int samples = 20;
        if (database.ExpiringCount == 0)
        {
            return 0;
        }

        long sum = 0;
        for (int i = 0; i < samples; i++)
        {
            sum += Math.Max(0, database.RandomExpiringEntry(context.NextRandom()).ExpireAtMs - context.NowMs) / samples;
        }

        return sum;
    }
}
