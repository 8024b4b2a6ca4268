using AkkaKv.Protocol;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Backups;

/// <summary>Reads all keys of an idle cluster, in a form that does not depend on how they are sharded.</summary>
internal static class ClusterContentsReader
{
    private const long ReplyMaxMs = 10_000;
    private const long PatienceMs = 60_000;

    /// <summary>Maps "database:key" to the value's digest and expiry time.</summary>
    public static SortedDictionary<string, string> Read(ClusterSimulation cluster) => Insist(cluster, () =>
    {
        var data = new SortedDictionary<string, string>(StringComparer.Ordinal);
        return cluster.Monitoring.Masters.ToList() is { Count: > 0 } masters && masters.TrueForAll(master => TryRead(master, data)) ? data : null;
    });

    /// <summary>Repeats a read until it has a result.</summary>
    public static T Insist<T>(ClusterSimulation cluster, Func<T?> read)
        where T : class
    {
        T? result = null;
        cluster.RunUntil(() => (result = read()) is not null, PatienceMs);
        return result ?? throw new InvariantViolation("convergence", $"the keys of the cluster of {cluster.Hosts[0]} cannot be read");
    }

    /// <summary>
    /// Sends pipelined commands to a data node or router, and runs the simulation until they are answered. Returns null if any reply is missing or is an error.
    /// </summary>
    public static RespValue[]? TrySend(SimulatedHost host, params string[][] commands)
    {
        var link = host.World.Cli.Connect(host, host.HasData ? SimulatedClusterTopology.DataPort : SimulatedClusterTopology.RouterPort);
        RespValue?[]? replies = null;
        link.Send(commands, ReplyMaxMs, (answers, _) => replies = answers);
        while (replies is null)
        {
            host.World.Run(1);
        }

        link.Close();
        return Array.TrueForAll(replies, reply => reply is { IsError: false }) ? [.. replies.OfType<RespValue>()] : null;
    }

    private static bool TryRead(SimulatedHost master, SortedDictionary<string, string> data)
    {
        if (TrySend(master, ["INFO", "keyspace"]) is not [var info])
        {
            return false;
        }

        foreach (var database in info.Text.Split("\r\n").Where(line => line.StartsWith("db", StringComparison.Ordinal)).Select(line => line.Split(':')[0][2..]))
        {
            if (TrySend(master, ["SELECT", database], ["KEYS", "*"]) is not [_, { Items: var keys }]
                || TrySend(master, [["SELECT", database],
                    .. keys.SelectMany(key => new string[][] { ["DEBUG", "DIGEST-VALUE", key.Text], ["PEXPIRETIME", key.Text] })]) is not { } replies)
            {
                return false;
            }

            // A key that two masters report gets both values, so that any comparison fails.
            foreach (var (key, facts) in keys.Select(key => $"{database}:{key.Text}").Zip(replies.Skip(1).Chunk(2)))
            {
                data[key] = $"{data.GetValueOrDefault(key)}{facts[0][0].Text} {facts[1].Text}";
            }
        }
        return true;
    }
}
