using System.Globalization;
using AkkaKv.Commands.Parameters;
using AkkaKv.Settings;

namespace AkkaKv.Node.DataNode;

/// <summary>From the node's settings to what CONFIG GET shows: each parameter of Redis's has the value that is in force here.</summary>
public static class EngineConfiguration
{
    /// <summary>The settings of a new engine.</summary>
    public static ServerSettings Of(NodeSettings settings)
    {
        var (gateway, replication) = (settings.Gateway, settings.Replication);
        var engine = new ServerSettings
        {
            Databases = settings.Keyspace.Databases,
            Hz = settings.Keyspace.Hz,
            MaxMemory = settings.Keyspace.MaxMemory,
            MaxMemoryClients = settings.Keyspace.MaxClientMemory,
            ScriptMemoryLimit = settings.Keyspace.ScriptMemoryLimit,
            ActiveDefrag = settings.Keyspace.ActiveDefrag,
            MaxMemoryPolicy = settings.Keyspace.EvictionPolicy,
            MaxMemorySamples = settings.Keyspace.EvictionSamples,
            MaxMemoryEvictionTenacity = settings.Keyspace.EvictionTenacity,
            ReplicaIgnoreMaxMemory = replication.IgnoreMaxMemory,
            LfuLogFactor = settings.Keyspace.LfuLogFactor,
            LfuDecayMinutes = (int)settings.Keyspace.LfuDecayTime.TotalMinutes,
            RequirePass = gateway.Password,
            AclFile = gateway.AclFile.Length == 0 || settings.ConfigFile is not null ? gateway.AclFile : Path.GetFullPath(gateway.AclFile),
            UserLines = gateway.UserLines,
            Commands = gateway.Commands,
            MaxClients = gateway.MaxClients,
            IdleTimeoutSeconds = (int)gateway.IdleTimeout.TotalSeconds,
            ProtoMaxBulkLength = gateway.MaxBulkLength,
            QueryBufferLimit = gateway.QueryBufferLimit,
            TcpKeepaliveSeconds = (int)gateway.TcpKeepalive.TotalSeconds,
            ProtectedMode = gateway.ProtectedMode,
            DebugCommand = gateway.DebugCommand,
            ProtectedConfigs = gateway.ProtectedConfigs,
            ReplicaReadOnly = replication.ReadOnly,
            ReplicaServeStaleData = replication.ServeStaleData,
            ReplicaPriority = replication.Priority,

            // The others can go on while one shard fails over, so they do unless somebody wants it otherwise.
            RequiresFullCoverage = !settings.HasShards,
            MinReplicasToWrite = replication.MinReplicasToWrite,
            MinReplicasMaxLagSeconds = (int)replication.MinReplicasMaxLag.TotalSeconds,
        };
        engine.Held["bind"] = gateway.Host;
        engine.Held["port"] = Text(gateway.Port);
        engine.Held["unixsocket"] = gateway.UnixSocket?.Path ?? "";
        engine.Held["unixsocketperm"] = FilePermissions.Format((int)gateway.UnixSocketPermissions);
        engine.Held["tcp-backlog"] = Text(gateway.Backlog);
        engine.Held["loglevel"] = settings.Log.Level switch
        {
            LogThreshold.Debug => "debug",
            LogThreshold.Verbose => "verbose",
            LogThreshold.Info => "notice",
            _ => "warning",
        };
        engine.Held["client-output-buffer-limit"] =
            $"normal {Text(gateway.NormalOutput)} slave {Text(gateway.ReplicaOutput)} pubsub {Text(gateway.PubSubOutput)}";
        engine.Held["dir"] = Path.GetFullPath(settings.StateDirectory);
        engine.Held["save"] = settings.Persistence.Save;
        engine.Held["dbfilename"] = settings.Persistence.FileName;
        engine.Held["rdbcompression"] = settings.Persistence.Compress ? "yes" : "no";
        engine.Held["rdbchecksum"] = settings.Persistence.Checksum ? "yes" : "no";
        engine.Held["appendonly"] = settings.Persistence.AppendOnly ? "yes" : "no";
        engine.Held["appendfsync"] = settings.Persistence.FsyncName;
        engine.Held["appendfilename"] = settings.Persistence.AppendFileName;
        engine.Held["appenddirname"] = settings.Persistence.AppendDirectoryName;
        engine.Held["no-appendfsync-on-rewrite"] = settings.Persistence.NoFsyncOnRewrite ? "yes" : "no";
        engine.Held["auto-aof-rewrite-percentage"] = Text(settings.Persistence.RewritePercentage);
        engine.Held["auto-aof-rewrite-min-size"] = Text(settings.Persistence.RewriteMinSize);
        engine.Held["aof-load-truncated"] = settings.Persistence.LoadTruncated ? "yes" : "no";
        engine.Held["aof-timestamp-enabled"] = settings.Persistence.AofTimestamps ? "yes" : "no";
        engine.Held["stop-writes-on-bgsave-error"] = settings.Persistence.StopWritesOnError ? "yes" : "no";
        engine.Held["replica-announce-ip"] = replication.AnnounceHost;
        engine.Held["replica-announce-port"] = Text(replication.AnnouncePort);
        engine.Held["bind-source-addr"] = replication.SourceAddress;
        engine.Held["masteruser"] = replication.MasterUser;
        engine.Held["masterauth"] = replication.MasterPassword;
        engine.Held["repl-timeout"] = Text((long)replication.Timeout.TotalSeconds);
        engine.Held["repl-ping-replica-period"] = Text((long)replication.PingPeriod.TotalSeconds);
        engine.Held["repl-diskless-sync-delay"] = Text((long)replication.FullSyncDelay.TotalSeconds);
        engine.Held["repl-diskless-sync-max-replicas"] = Text(replication.FullSyncReplicas);
        engine.Held["repl-backlog-size"] = Text(replication.BacklogSize);
        engine.Held["quorum-nodes"] = string.Join(' ', replication.Quorum.Nodes);
        engine.Held["quorum-reply-timeout"] = Text((long)replication.Quorum.ReplyTimeout.TotalMilliseconds);
        engine.Held["tls-port"] = Text(gateway.TlsPort);
        engine.Held["tls-replication"] = replication.Tls ? "yes" : "no";
        TlsParameters.Show(settings.Tls, engine.Held);
        engine.Held["cluster-enabled"] = settings.Membership is not null || settings.AwaitedCluster is not null ? "yes" : "no";
        engine.Held["logfile"] = settings.Log.File;
        engine.Held["syslog-enabled"] = settings.Log.Syslog.Enabled ? "yes" : "no";
        engine.Held["syslog-ident"] = settings.Log.Syslog.Ident;
        engine.Held["syslog-facility"] = settings.Log.Syslog.FacilityName;
        foreach (var (name, value) in settings.Parameters.Concat(settings.Shown))
            ConfigTable.Find(name)!.Change(engine, value);
        return engine;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Text(OutputBufferLimit limit) =>
        string.Create(CultureInfo.InvariantCulture, $"{limit.HardBytes} {limit.SoftBytes} {(long)limit.SoftTime.TotalSeconds}");
}
