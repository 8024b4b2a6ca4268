using System.Globalization;
using System.Text;
using Akka.Configuration;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>Builds the configuration of a node's actor systems from its settings.</summary>
internal static class ActorSystemConfiguration
{
    /// <summary>The dispatcher of the keyspace actor.</summary>
    public const string KeyspaceDispatcher = "akkakv.keyspace-dispatcher";

    /// <summary>The Akka dispatcher for a sentinel's actors that monitor masters, and for other actors that never block.</summary>
    public const string MonitorDispatcher = "akkakv.monitor-dispatcher";

    /// <summary>The dispatcher of a sentinel's actor.</summary>
    public const string SentinelDispatcher = "akkakv.sentinel-dispatcher";

    private const string ConnectionTimeout = "akka.remote.dot-netty.tcp.connection-timeout";

    /// <summary>The default configuration of every actor system.</summary>
    internal static Config Defaults =>
        ConfigurationFactory.FromResource("AkkaKv.Actors.Composition.actor-system.conf", typeof(ActorSystemConfiguration).Assembly);

    /// <summary>The configuration of the local actor system, which has no remoting.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="akka">The Akka configuration supplied by the user.</param>
    public static Config Local(NodeSettings settings, Config akka) =>
        ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(akka).WithFallback(DefaultsOf(settings));

    /// <summary>The configuration of the actor system that joins the cluster.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="akka">The Akka configuration supplied by the user.</param>
    /// <param name="contacts">Nodes to contact in addition to the seed nodes.</param>
    /// <param name="isSwitchingClusters">Whether the node knows that there is a cluster to join.</param>
    public static Config Clustered(NodeSettings settings, Config akka, IEnumerable<HostPort> contacts, bool isSwitchingClusters)
    {
        var cluster = settings.Cluster;
        var text = new StringBuilder()
            .AppendLine("akka.actor.provider = cluster")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.hostname = {Quote(cluster.Host)}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.port = {cluster.Port}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.public-hostname = {Quote(cluster.ReachableHost)}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.public-port = {cluster.ReachablePort}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.enable-ssl = {(cluster.Tls ? "on" : "off")}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.remote.secure-cookie = {Quote(cluster.Secret.Current)}")
            .AppendLine(CultureInfo.InvariantCulture, $"akka.cluster.roles = [{string.Join(", ", Roles(settings).Select(Quote))}]")
            .AppendLine(CultureInfo.InvariantCulture,
                $"akka.cluster.seed-nodes = "
                    + $"[{string.Join(", ", cluster.Seeds.Concat(contacts.Where(contact => contact != cluster.Reachable)).Distinct()
                        .Select(seed => Quote($"{(cluster.Tls ? "akka.ssl.tcp" : "akka.tcp")}://{cluster.Name}@{seed}")))}]");
        // Shorten the seed node timeout on all nodes but the first seed node, because they only retry when it expires. The first seed node would start its own
        // cluster instead.
        if (cluster.Seeds is [var first, ..] && first != cluster.Reachable)
        {
            text.AppendLine("akka.cluster.seed-node-timeout = 500ms");
        }
        else if (isSwitchingClusters)
        {
            // Wait as long as a connection may take. Otherwise a node on a busy machine or a slow network would found a cluster and leave it again for ever.
            var connecting = Math.Ceiling(akka.WithFallback(Defaults).GetTimeSpan(ConnectionTimeout).TotalSeconds);
            text.AppendLine(CultureInfo.InvariantCulture, $"akka.cluster.seed-node-timeout = {connecting + (3 * cluster.SeedRank)}s");
        }
        else if (cluster.SeedRank > 0)
        {
            // Every voter of a roster is its own first seed. They take turns, so that a start of all machines makes one membership.
            text.AppendLine(CultureInfo.InvariantCulture, $"akka.cluster.seed-node-timeout = {2 + (3 * cluster.SeedRank)}s");
        }

        // Nodes that are not sentinels gossip more slowly, because a sharded cluster may have hundreds. Akka.Cluster gossips faster by itself while a change
        // spreads.
        if (settings.HasShards && !settings.Has(RoleSet.Sentinel))
        {
            text.AppendLine("akka.cluster.gossip-interval = 1s");
        }

        // In 1.0.0, the connection timeout also limited the wait for answers. Whoever has set it for a slow network still gets both.
        if (akka.HasPath(ConnectionTimeout))
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"akka.remote.dot-netty.tcp.answer-timeout = {Quote(akka.GetString(ConnectionTimeout))}");
        }

        return akka.WithFallback(ConfigurationFactory.ParseString(text.ToString()).WithFallback(DefaultsOf(settings)));
    }

    /// <summary>The names of the node's roles.</summary>
    public static IEnumerable<string> Roles(NodeSettings settings)
    {
        if (settings.Has(RoleSet.Data))
        {
            yield return RoleNames.Data;
        }

        if (settings.Has(RoleSet.Sentinel))
        {
            yield return RoleNames.Sentinel;
        }

        if (settings.Has(RoleSet.Gateway))
        {
            yield return RoleNames.Gateway;
        }
    }

    private static Config DefaultsOf(NodeSettings settings)
    {
        var level = settings.Log.Level switch
        {
            // Map the verbose log level to DEBUG, because Akka has no level between DEBUG and INFO.
            LogThreshold.Verbose => "DEBUG",
            LogThreshold.Nothing => "OFF",
            var other => other.ToString().ToUpperInvariant(),
        };
        var sharesThreads = settings.Cluster.HasRoster ? "on" : "off";
        return ConfigurationFactory.ParseString($"akka.loglevel = {level}\n{KeyspaceDispatcher}.spares-sender = {sharesThreads}").WithFallback(Defaults);
    }

    private static string Quote(string text) => $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
