using System.Diagnostics;
using System.Net;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>Three data nodes on separate hosts, three sentinels and a router. Only their identities and addresses are configured.</summary>
internal static class MultiHostTopology
{
    private const int DataPort = 6379;
    private const int RemotingOffset = 20;

    /// <summary>Builds the start info of each process of the topology.</summary>
    /// <param name="network">Provides the data nodes' hosts; the other processes run on its central host.</param>
    /// <param name="options">
    /// The akkakv program and the router's loopback port. The sentinels' ports start at the router's port plus 11, as in the local topology.
    /// </param>
    /// <param name="directory">The directory for all files of the processes.</param>
    public static IEnumerable<ProcessStartInfo> Plan(NetworkNamespaceTestbed network, FailoverBenchmarkOptions options, string directory)
    {
        var center = NetworkNamespaceTestbed.Center;
        int[] sentinels = [.. Enumerable.Range(options.BasePort + 11, 3)];
        IPAddress[] data = [.. sentinels.Select(_ => network.AddHost())];
        string[] common =
        [
            $"data-dir={directory}", "cluster.secret=not-much-of-a-secret",
            $"cluster.seeds={string.Join(',', sentinels.Select(port => $"{center}:{port + RemotingOffset}"))}",
        ];

        foreach (var port in sentinels)
        {
            yield return Node(
                center, $"sentinel-{port}", port + RemotingOffset, "roles=sentinel", $"sentinel.host={center}", $"sentinel.port={port}",
                $"sentinel.voters={string.Join(',', sentinels.Select(voter => $"sentinel-{voter}"))}", $"sentinel.masters.mymaster.host={data[0]}");
        }

        foreach (var host in data)
        {
            yield return Node(
                host, $"data-{host}", DataPort + RemotingOffset, "roles=data", $"gateway.host={host}", $"gateway.port={DataPort}",
                $"replication.replicaof={(host.Equals(data[0]) ? "" : $"{data[0]}:{DataPort}")}");
        }

        yield return Node(
            center, "router", options.BasePort + RemotingOffset, "roles=gateway", $"router.port={options.BasePort}",
            $"router.sentinels={string.Join(',', sentinels.Select(port => $"{center}:{port}"))}");

        ProcessStartInfo Node(IPAddress host, string name, int remotingPort, params string[] settings) => network.StartInfo(
            host, options.AkkaKvProgram,
            ["node", .. settings.Concat(common).Append($"name={name}").Append($"cluster.host={host}").Append($"cluster.port={remotingPort}")
                .SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }
}
