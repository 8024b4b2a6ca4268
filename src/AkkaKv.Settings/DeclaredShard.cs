using System.Globalization;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>A shard as declared in <c>akkakv.shards</c>: one master with its replicas.</summary>
/// <param name="Name">The name under which the sentinels watch the shard's master: shard1, shard2 and so on.</param>
/// <param name="Nodes">The announced addresses of the shard's data nodes. The first node is the master at the very first start.</param>
public sealed record DeclaredShard(string Name, IReadOnlyList<HostPort> Nodes)
{
    /// <summary>The path of the setting that declares the shards.</summary>
    public const string At = "akkakv.shards";

    internal static IReadOnlyList<DeclaredShard> Read(SettingsReader reader)
    {
        var shards = new List<DeclaredShard>();
        if (reader.ListText(At) == AutoShardSettings.Mark)
        {
            return shards;
        }

        foreach (string item in reader.List(At))
        {
            var nodes = new List<HostPort>();
            foreach (string word in item.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                if (HostPort.TryParse(word, out HostPort node) && !shards.Any(shard => shard.Nodes.Contains(node)) && !nodes.Contains(node))
                {
                    nodes.Add(node);
                }
                else
                {
                    reader.Report(At, $"expected host:port of each data node once, with blanks between those of a shard, found '{word}'");
                }
            }
            shards.Add(new DeclaredShard(string.Create(CultureInfo.InvariantCulture, $"shard{shards.Count + 1}"), nodes));
        }
        return shards;
    }

    /// <summary>Derives from the declared shards which master a node replicates and which masters it watches. Explicit settings take precedence.</summary>
    internal static NodeSettings Apply(IReadOnlyList<DeclaredShard> shards, NodeSettings settings, SettingsReader reader)
    {
        if (shards.Count == 0 || reader.Problems.Count > 0)
        {
            if (settings.Replication.Quorum.IsWholeShard && reader.Problems.Count == 0)
            {
                reader.Report("akkakv.replication.quorum.nodes", $"expected a list of host:port, because {At} is empty");
            }

            return settings;
        }
        if (!settings.Cluster.Enabled)
        {
            reader.Report(At, "needs akkakv.cluster.port, through which this node gets the slot map");
        }

        CheckVoters(settings, reader);
        settings = settings with { Shards = shards, Sentinel = settings.Sentinel.Watching(shards) };
        if (!settings.Has(RoleSet.Data))
        {
            return settings;
        }

        var self = new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort);
        if (shards.FirstOrDefault(shard => shard.Nodes.Contains(self)) is not { } own)
        {
            reader.Report(At, $"expected this data node in one of them, {self}");
            return settings;
        }
        return settings with { Replication = settings.Replication.ForShard(own, self) };
    }

    internal static void CheckVoters(NodeSettings settings, SettingsReader reader)
    {
        if (settings.Sentinel.Voters.Any(ConfigFileSentinelState.IsId))
        {
            reader.Report(At, "expected nothing, because a Redis Sentinel is among akkakv.sentinel.voters, which does not support shards");
        }
    }
}
