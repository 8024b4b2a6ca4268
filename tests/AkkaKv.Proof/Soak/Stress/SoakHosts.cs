using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using AkkaKv.Benchmarks.Failover;
using AkkaKv.Protocol;
using AkkaKv.Server.Local;

namespace AkkaKv.Proof.Soak.Stress;

/// <summary>
/// Where a soak's processes run: on loopback, or with <c>--stress</c> in network namespaces. There a port's last digit names its host: 1 to 3 for a data node
/// and a sentinel each, and 0 for the router, beside the clients.
/// </summary>
internal static partial class SoakHosts
{
    public const int BasePort = 7000;

    private const string Loopback = "127.0.0.1";
    private const string Variable = "SOAK_HOSTS";

    /// <summary>Each host's address, and the id of a process in its namespace.</summary>
    private static readonly string[][] Hosts = [.. Environment.GetEnvironmentVariable(Variable)?.Split(',').Select(host => host.Split('=')) ?? []];

    public static bool AreSeparate => Hosts.Length > 0;

    public static HostPort AddressOf(int port) => new(!AreSeparate ? Loopback : HostOf(port)?[0] ?? $"{NetworkNamespaceTestbed.Center}", port);

    /// <summary>The words that make a command run on a port's host.</summary>
    public static string[] Entrance(int port) => HostOf(port) is { } host ? ["nsenter", "--net", "--target", host[1]] : [];

    /// <summary>Moves a process of the local topology to its host, with the default down-after.</summary>
    public static PlannedProcess Place(PlannedProcess process)
    {
        HostPort own = AddressOf(process.Address.Port);
        string hocon = LoopbackPort().Replace(process.Hocon, match => $"{AddressOf(int.Parse(match.Groups[1].Value))}").Replace(Loopback, own.Host)
            .Replace("down-after = 500ms", "");
        string watched = $"\nakkakv.sentinel.masters.{LocalTopologyPlan.MasterName}.host = \"{AddressOf(BasePort + 1).Host}\"\n";
        return process with { Address = own, Hocon = process.Role == LocalProcessRole.Sentinel ? hocon + watched : hocon };
    }

    /// <summary>Makes the network, and runs this program again in it, because only a new process has all its threads there. Returns the exit code.</summary>
    public static int RunInside()
    {
        if (NetworkNamespaceTestbed.WhyUnavailable is { } reason)
        {
            Console.Error.WriteLine($"--stress {reason}");
            return 2;
        }

        int code = 0;
        DirectoryInfo sockets = Directory.CreateTempSubdirectory("akkakv-wires-");
        NetworkNamespaceTestbed.Use(network =>
        {
            IPAddress[] hosts = [network.AddHost(), network.AddHost(), network.AddHost()];
            Array.ForEach(hosts, host => network.Delay(host, milliseconds: 1, sockets.FullName));
            ProcessStartInfo start = network.StartInfo(NetworkNamespaceTestbed.Center, "dotnet", Environment.GetCommandLineArgs());
            start.Environment[Variable] = string.Join(',', hosts.Select(host => $"{host}={network.ProcessOn(host)}"));
            using Process soak = Process.Start(start)!;
            soak.WaitForExit();
            code = soak.ExitCode;
        });
        sockets.Delete(recursive: true);
        return code;
    }

    private static string[]? HostOf(int port) => Hosts.ElementAtOrDefault((port % 10) - 1);

    [GeneratedRegex(@"127\.0\.0\.1:(\d+)")]
    private static partial Regex LoopbackPort();
}
