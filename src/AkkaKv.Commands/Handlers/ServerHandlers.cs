using AkkaKv.Commands.Handlers.Channels;
using AkkaKv.Commands.Handlers.Cluster;
using AkkaKv.Commands.Handlers.Connection;
using AkkaKv.Commands.Handlers.Information;
using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Commands.Handlers.Scripting;
using AkkaKv.Commands.Handlers.Search;
using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Commands.Handlers.Server.Debugging;
using AkkaKv.Commands.Handlers.Transactions;

namespace AkkaKv.Commands.Handlers;

/// <summary>The handlers of the commands that concern connections, scripts, the server and the cluster, by the full names of their rows.</summary>
internal static class ServerHandlers
{
    /// <summary>Creates the handlers for an engine, each with the parts that it uses.</summary>
    public static (string Name, CommandHandler Handler)[] For(CommandEngine engine)
    {
        var subscription = new SubscriptionCommands(engine.PubSub);
        var publish = new PublishCommands(engine.PubSub);
        var transaction = new TransactionCommands(engine.WatchedKeys, engine.Transactions);
        var authentication = new AuthenticationCommands(engine.Access, engine.Logins, engine.Catalog);
        var tracking = new TrackingCommands(engine.Sessions, engine.Tracking);
        var client = new ClientCommands(engine.Sessions, engine.Access, engine.Admission);
        var clientKill = new ClientKillCommand(engine.Sessions, engine.Access, engine.Routers, engine.DemotedMasterClients, engine.Closing);
        var maintNotifications = new MaintNotificationsCommand(engine.Slots);
        var clientPause = new ClientPauseCommands(engine.Sessions, engine.Calls, engine.Waiting, engine.Pause);
        var restorer = new RoutedSessionRestorer(engine.Access, engine.Routers, engine.Catalog, engine.Handlers);
        var trustedRouter = new TrustedRouterCommands(
            engine.Server, engine.Replication, engine.Sessions, engine.Scripts, engine.Access, engine.Logins, engine.Routers,
            engine.Shard, restorer, new RouterResultCommands(engine.Results, engine.CrossShard),
            new RouterWatchCommands(engine.Replication, engine.WatchedKeys), engine.Placement, engine.Throttle);
        var routedClient = new RoutedClientCommand(
            engine.Server, engine.Replication, engine.Sessions, engine.Routers, engine.Admission, engine.Closing, trustedRouter, engine.Results,
            new CrossShardCommands(engine.CrossShard, engine.Scripts.Cache, engine.Feeds.Delivery), restorer, engine.Logins);
        var connection = new ConnectionCommands(engine.Logins, engine.PubSub, engine.Tracking, engine.Slots, engine.WatchedKeys, engine.Monitors);
        var serverProcess = new ServerProcessCommands(engine.Server, engine.Scripts, engine.Waiting, engine.Pause, engine.Monitors);
        var flushAuditRecorder = new FlushAuditRecorder(engine.Server, engine.Replication, engine.Scripts);
        var databaseWide = new DatabaseWideCommands(engine.Server, engine.ForeignKeys, flushAuditRecorder);
        var counterReader = new NonResettableCounterReader(engine.Server, engine.Replication, engine.Defragmentation);
        var config = new ConfigCommands(
            engine.Slots, engine.ShardSettings, engine.BeforeCatalog, engine.MemoryLimit, engine.ConfigApplier, counterReader);
        var debugSwitch = new DebugSwitchCommands(engine.Server, engine.Replication);
        var debugValue = new DebugValueCommands(engine.Server);
        var debugData = new DebugDataCommands(engine.Server);
        var debug = new DebugCommand(debugSwitch, debugValue, debugData);
        var latencyDoctor = new LatencyDoctor(engine.LatencyMonitor);
        var latency = new LatencyCommands(engine.LatencyMonitor, latencyDoctor);
        var meter = new MemoryMeter(engine.Server, engine.Replication, engine.Sessions, engine.MemoryLimit, engine.StartupMemory);
        var eviction = new EvictionCommands(engine.Settings, engine.Replication, engine.Catalog, engine.ShardSettings, engine.ConfigApplier);
        var feeds = new FeedCommands(engine.Settings, engine.Replication, engine.Catalog, engine.ShardSettings, engine.ConfigApplier);
        var memoryDoctor = new MemoryDoctor(engine.Server, engine.MemoryLimit, meter);
        var memoryStats = new MemoryStatsCommand(engine.Server, engine.Scripts, meter);
        var commandLog = new CommandLogCommands(engine.Calls, engine.SlowLog);
        var hotKeys = new HotKeysCommands(engine.Calls);
        var hotKeysStart = new HotKeysStartCommand(engine.Calls);
        var standby = new StandbyCommands(engine.Catalog, engine.Replication, engine.Indexes);
        var checkpoint = new CheckpointCommands(
            engine.Server, engine.CrossShard, new CheckpointCatalog(engine.Access, engine.Settings, engine.Catalog, engine.PendingWrites));
        var failover = new Server.FailoverCommand(engine.Replication);
        var replication = new ReplicationCommands(
            engine.Server, engine.Replication, engine.Scripts, engine.Waiting, engine.Admission, engine.DemotedMasterClients, engine.MoveMarks, engine.Results,
            engine.CrossShard.Records, engine.Placement, engine.Feeds.Outboxes, engine.PendingWrites);
        var acl = new AclCommands(engine.Server, engine.Access, engine.Logins, engine.ShardSettings, engine.BeforeCatalog, engine.Catalog.Values);
        var aclFile = new AclFileCommands(engine.Server, engine.Access, engine.Catalog.Values, engine.ShardSettings, engine.DiskRequests);
        var eval = new EvalCommands(engine.Scripts);
        var script = new ScriptCommands(engine.Scripts);
        var function = new FunctionCommands(engine.Scripts, engine.Definitions, script);
        var clusterInfoFormatter = new ClusterInfoFormatter(engine.Server, engine.ForeignKeys);
        var cluster = new ClusterCommands(engine.Server, engine.Replication, clusterInfoFormatter);
        var slotMove = new SlotMoveCommands(engine.Server, engine.Replication, engine.ForeignKeys, engine.Slots, engine.Admission);
        var clusterMigration = new ClusterMigrationCommand(engine.Server);
        var clusterFailover = new Cluster.FailoverCommand(engine.Server, engine.Replication);
        var slotFlush = new SlotFlushCommands(engine.ForeignKeys);
        var clusterBootstrap = new ClusterBootstrapCommands(engine.Server);
        var shardAssignment = new ShardAssignmentCommands(engine.Server, clusterBootstrap);
        var setSlot = new SetSlotCommand(engine.Server);
        var slotStats = new SlotStatsCommand(engine.ForeignKeys, engine.Slots);
        return
        [
            ("psubscribe", subscription.SubscribePattern),
            ("publish", PublishCommands.Publish),
            ("pubsub|channels", publish.Channels),
            ("pubsub|help", HelpCommand.Run),
            ("pubsub|numpat", publish.CountPatterns),
            ("pubsub|numsub", publish.CountSubscribers),
            ("pubsub|shardchannels", publish.ShardChannels),
            ("pubsub|shardnumsub", publish.CountShardSubscribers),
            ("punsubscribe", subscription.UnsubscribePattern),
            ("spublish", PublishCommands.PublishToShard),
            ("ssubscribe", subscription.SubscribeShard),
            ("subscribe", subscription.Subscribe),
            ("sunsubscribe", subscription.UnsubscribeShard),
            ("unsubscribe", subscription.Unsubscribe),

            ("discard", transaction.Discard),
            ("exec", transaction.Exec),
            ("multi", TransactionCommands.Multi),
            ("unwatch", transaction.Unwatch),
            ("watch", transaction.Watch),

            ("auth", authentication.Auth),
            ("client|caching", TrackingCommands.Caching),
            ("client|capa", ClientCommands.Capabilities),
            ("client|getname", ClientCommands.GetName),
            ("client|getredir", TrackingCommands.GetRedirection),
            ("client|help", HelpCommand.Run),
            ("client|id", ClientCommands.Id),
            ("client|import-source", ClientCommands.ImportSource),
            ("client|info", ClientCommands.Info),
            ("client|kill", clientKill.Run),
            ("client|list", client.List),
            ("client|maint_notifications", maintNotifications.Run),
            ("client|no-evict", ClientCommands.NoEvict),
            ("client|no-touch", ClientCommands.NoTouch),
            ("client|pause", clientPause.Pause),
            ("client|reply", ClientCommands.Reply),
            ("client|routed", routedClient.Run),
            ("client|setinfo", ClientCommands.SetInfo),
            ("client|setname", client.SetName),
            ("client|tracking", tracking.Tracking),
            ("client|trackinginfo", TrackingCommands.TrackingInfo),
            ("client|unblock", clientPause.Unblock),
            ("client|unpause", clientPause.Unpause),
            ("echo", ConnectionCommands.Echo),
            ("hello", authentication.Hello),
            ("ping", ConnectionCommands.Ping),
            ("quit", ConnectionCommands.Quit),
            ("reset", connection.Reset),
            ("select", ConnectionCommands.Select),

            ("bgrewriteaof", serverProcess.RewriteAof),
            ("bgsave", serverProcess.SaveInBackground),
            ("flushall", databaseWide.FlushAll),
            ("flushdb", databaseWide.FlushDatabase),
            ("lastsave", serverProcess.LastSave),
            ("save", serverProcess.Save),
            ("shutdown", serverProcess.Shutdown),
            ("swapdb", DatabaseWideCommands.SwapDatabases),

            ("command", CommandIntrospectionCommands.All),
            ("command|count", CommandIntrospectionCommands.Count),
            ("command|docs", CommandIntrospectionCommands.Docs),
            ("command|getkeys", CommandIntrospectionCommands.GetKeys),
            ("command|getkeysandflags", CommandIntrospectionCommands.GetKeysAndFlags),
            ("command|help", HelpCommand.Run),
            ("command|info", CommandIntrospectionCommands.Info),
            ("command|list", CommandIntrospectionCommands.List),
            ("config|get", ConfigCommands.Get),
            ("config|help", HelpCommand.Run),
            ("config|resetstat", config.ResetStatistics),
            ("config|rewrite", config.Rewrite),
            ("config|set", config.Set),
            ("ft.config|get", SearchConfigCommands.Get),
            ("ft.config|help", SearchConfigCommands.Help),
            ("ft.config|set", new SearchConfigCommands(engine.ShardSettings, engine.ConfigApplier).Set),
            ("dbsize", databaseWide.DatabaseSize),
            ("debug", debug.Run),
            ("eviction|help", HelpCommand.Run),
            ("eviction|list", EvictionCommands.List),
            ("eviction|protect", eviction.Change),
            ("eviction|unprotect", eviction.Change),
            ("feed|add", feeds.Change),
            ("feed|help", HelpCommand.Run),
            ("feed|list", FeedCommands.List),
            ("feed|remove", feeds.Change),
            ("info", CreateInfo(engine).Run),
            ("latency|doctor", latency.Doctor),
            ("latency|graph", latency.Graph),
            ("latency|help", HelpCommand.Run),
            ("latency|histogram", LatencyCommands.Histogram),
            ("latency|history", latency.History),
            ("latency|latest", latency.Latest),
            ("latency|reset", latency.Reset),
            ("lolwut", serverProcess.Lolwut),
            ("memory|doctor", memoryDoctor.Run),
            ("memory|help", HelpCommand.Run),
            ("memory|malloc-stats", MemoryCommands.AllocatorStatistics),
            ("memory|purge", MemoryCommands.Purge),
            ("memory|stats", memoryStats.Run),
            ("memory|usage", MemoryCommands.Usage),
            ("monitor", serverProcess.Monitor),
            ("time", databaseWide.Time),

            ("commandlog|get", commandLog.Get),
            ("commandlog|help", HelpCommand.Run),
            ("commandlog|len", commandLog.Length),
            ("commandlog|reset", commandLog.Reset),
            ("hotkeys|get", hotKeys.Get),
            ("hotkeys|help", HelpCommand.Run),
            ("hotkeys|reset", hotKeys.Reset),
            ("hotkeys|start", hotKeysStart.Run),
            ("hotkeys|stop", hotKeys.Stop),
            ("slowlog|get", commandLog.GetSlow),
            ("slowlog|help", HelpCommand.Run),
            ("slowlog|len", commandLog.LengthOfSlow),
            ("slowlog|reset", commandLog.ResetSlow),

            ("checkpoint|commit", checkpoint.Commit),
            ("checkpoint|help", HelpCommand.Run),
            ("checkpoint|mark", checkpoint.Mark),
            ("checkpoint|nodes", checkpoint.Nodes),
            ("checkpoint|settings", checkpoint.Settings),
            ("checkpoint|settle", checkpoint.Settle),
            ("standby|follow", StandbyCommands.Follow),
            ("standby|help", HelpCommand.Run),
            ("standby|indexes", standby.Indexes),
            ("standby|role", StandbyCommands.Role),
            ("standby|set", standby.Set),
            ("failover", failover.Run),
            ("psync", replication.Synchronize),
            ("replconf", replication.Configure),
            ("replicaof", replication.ReplicaOf),
            ("restore-asking", DumpAndRestoreCommands.Restore),
            ("role", replication.Role),
            ("slaveof", replication.ReplicaOf),
            ("sync", replication.Synchronize),

            ("acl|cat", acl.Categories),
            ("acl|deluser", acl.DeleteUser),
            ("acl|dryrun", acl.DryRun),
            ("acl|genpass", acl.GeneratePassword),
            ("acl|getuser", acl.GetUser),
            ("acl|help", HelpCommand.Run),
            ("acl|list", acl.List),
            ("acl|load", aclFile.Load),
            ("acl|log", acl.Log),
            ("acl|save", aclFile.Save),
            ("acl|setuser", acl.SetUser),
            ("acl|users", acl.Users),
            ("acl|whoami", AclCommands.WhoAmI),
            ("module|help", HelpCommand.Run),
            ("module|list", ModuleCommands.List),
            ("module|load", ModuleCommands.NotAllowed),
            ("module|loadex", ModuleCommands.NotAllowed),
            ("module|unload", ModuleCommands.NotAllowed),

            ("eval", eval.Eval),
            ("eval_ro", eval.Eval),
            ("evalsha", eval.EvalSha),
            ("evalsha_ro", eval.EvalSha),
            ("fcall", eval.Call),
            ("fcall_ro", eval.Call),
            ("function|delete", function.Delete),
            ("function|dump", function.Dump),
            ("function|flush", function.Flush),
            ("function|help", HelpCommand.Run),
            ("function|kill", function.Kill),
            ("function|list", function.List),
            ("function|load", function.Load),
            ("function|restore", function.Restore),
            ("function|stats", function.Statistics),
            ("script|debug", ScriptCommands.Debug),
            ("script|exists", script.Exists),
            ("script|flush", script.Flush),
            ("script|help", HelpCommand.Run),
            ("script|kill", script.Kill),
            ("script|load", script.Load),
            ("script|show", script.Show),

            ("asking", ClusterCommands.Asking),
            ("cluster|addslots", ClusterBootstrapCommands.AddSlots),
            ("cluster|addslotsrange", ClusterBootstrapCommands.AddSlotRanges),
            ("cluster|bumpepoch", ClusterBootstrapCommands.BumpEpoch),
            ("cluster|cancelslotmigrations", slotMove.Cancel),
            ("cluster|count-failure-reports", ClusterCommands.CountFailureReports),
            ("cluster|countkeysinslot", ClusterCommands.CountKeys),
            ("cluster|delslots", ClusterBootstrapCommands.DeleteSlots),
            ("cluster|delslotsrange", ClusterBootstrapCommands.DeleteSlotRanges),
            ("cluster|delstraykeys", slotMove.DeleteStrayKeys),
            ("cluster|exportslots", clusterMigration.Export),
            ("cluster|failover", clusterFailover.Run),
            ("cluster|flushslot", slotFlush.FlushSlot),
            ("cluster|flushslots", ClusterBootstrapCommands.FlushSlots),
            ("cluster|forget", ShardAssignmentCommands.Forget),
            ("cluster|gather", ClusterBootstrapCommands.Gather),
            ("cluster|getkeysinslot", cluster.GetKeys),
            ("cluster|getslotmigrations", slotMove.Show),
            ("cluster|help", ClusterCommands.Help),
            ("cluster|importslots", slotMove.Import),
            ("cluster|placement", new PlacementCommand(engine.Placement, engine.Catalog, engine.CrossShard, engine.Replication).Run),
            ("cluster|info", cluster.Info),
            ("cluster|keyslot", ClusterCommands.GetKeySlot),
            ("cluster|leave", slotMove.Leave),
            ("cluster|links", ClusterCommands.Links),
            ("cluster|meet", shardAssignment.Meet),
            ("cluster|migrateslots", slotMove.Move),
            ("cluster|migration", clusterMigration.Run),
            ("cluster|myid", ClusterCommands.MyId),
            ("cluster|myshardid", ClusterCommands.MyShardId),
            ("cluster|nodes", ClusterCommands.Nodes),
            ("cluster|replicas", ClusterCommands.Replicas),
            ("cluster|replicate", shardAssignment.Replicate),
            ("cluster|reset", shardAssignment.Reset),
            ("cluster|saveconfig", ClusterCommands.SaveConfiguration),
            ("cluster|set-config-epoch", ClusterBootstrapCommands.SetEpoch),
            ("cluster|setslot", setSlot.Run),
            ("cluster|shards", cluster.Shards),
            ("cluster|slaves", ClusterCommands.Replicas),
            ("cluster|slot-stats", slotStats.Run),
            ("cluster|slots", ClusterCommands.Slots),
            ("cluster|syncslots", ClusterMigrationCommand.SyncSlots),
            ("clusterscan", ClusterScanCommand.Run),
            ("readonly", ClusterCommands.ReadOnly),
            ("readwrite", ClusterCommands.ReadWrite),
            ("trimslots", slotFlush.Trim),
        ];
    }

    /// <summary>Creates the handler of INFO, which reads most parts of the engine.</summary>
    public static InfoCommand CreateInfo(CommandEngine engine)
    {
        var replicationInfoSection = new ReplicationInfoSection(engine.Server, engine.Replication, engine.Definitions, engine.CrossShard, engine.Placement);
        var portAndTlsInfoFields = new PortAndTlsInfoFields(engine.Server);
        var counterReader = new NonResettableCounterReader(engine.Server, engine.Replication, engine.Defragmentation);
        var serverInfoSections = new ServerInfoSections(
            engine.Server, engine.Sessions, engine.ForeignKeys, engine.Tracking, engine.Waiting, engine.WatchedKeys, engine.Pause, () => engine.Status,
            counterReader, engine.FindRunningSession);
        var statisticsInfoSections = new StatisticsInfoSections(
            engine.Server, engine.Access, engine.PubSub, engine.Tracking, engine.MemoryLimit, engine.Expiry, engine.Defragmentation, counterReader);
        var meter = new MemoryMeter(engine.Server, engine.Replication, engine.Sessions, engine.MemoryLimit, engine.StartupMemory);
        var memoryInfoSection = new MemoryInfoSection(engine.Server, engine.Scripts, engine.Defragmentation, meter, engine.EvictableKeys);
        return new InfoCommand(
            () => engine.Status, replicationInfoSection, portAndTlsInfoFields, serverInfoSections, statisticsInfoSections, memoryInfoSection,
            new FeedInfoSection(engine.Feeds));
    }
}
