using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>Builds the engine's initial settings for a data node.</summary>
public static class EngineConfiguration
{
    /// <summary>Builds the engine's settings from the configured values and the values derived from them.</summary>
    public static ServerSettings Of(NodeSettings settings)
    {
        var gateway = settings.Gateway;
        var engine = new ServerSettings { UserLines = gateway.UserLines, Commands = gateway.Commands, ClusterSecret = settings.Cluster.Secret };
        engine.AnnouncedAddress = new(gateway.ReachableHost, gateway.ReachablePort);
        engine.Addresses = settings.Cluster.Addresses;
        engine.MemoryBudget = settings.MemoryBudget;
        settings.Values.CopyTo(engine);
        if (engine.AclFile.Length > 0 && settings.ConfigFile is null)
        {
            engine.AclFile = Path.GetFullPath(engine.AclFile);
        }

        // A sharded cluster does not require full slot coverage by default, so the other shards keep serving while one shard fails over.
        engine.RequiresFullCoverage = !settings.HasShards;
        engine.Set(Setting.ClusterEnabled, settings.Membership is not null || settings.AwaitedCluster is not null);
        engine.Set(Setting.Dir, Path.GetFullPath(settings.DataFileDirectory));
        engine.Set(Setting.QuorumNodes, string.Join(' ', settings.Replication.Quorum.Nodes));
        engine.Set(
            Setting.ClientOutputBufferLimit, $"normal {Text(gateway.NormalOutput)} slave {Text(gateway.ReplicaOutput)} pubsub {Text(gateway.PubSubOutput)}");
        engine.Set(Setting.LogLevel, settings.Log.Level switch
        {
            LogThreshold.Debug => "debug",
            LogThreshold.Verbose => "verbose",
            LogThreshold.Info => "notice",
            LogThreshold.Nothing => "nothing",
            _ => "warning",
        });
        foreach (var (name, value) in settings.Parameters.Concat(settings.Shown))
        {
            ConfigTable.Find(name)!.Change(engine, value);
        }

        return engine;
    }

    private static string Text(OutputBufferLimit limit) =>
        string.Create(CultureInfo.InvariantCulture, $"{limit.HardBytes} {limit.SoftBytes} {(long)limit.SoftTime.TotalSeconds}");
}
