using System.Net;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Failover;

/// <summary>Sends commands to servers that may be unreachable.</summary>
internal static class BestEffortCommandSender
{
    private const string AddressField = "address=";

    /// <summary>Sends a command and returns the reply; empty if the server is unreachable.</summary>
    public static string Ask(IPEndPoint server, string command)
    {
        try
        {
            using var connection = new RespConnection(server);
            return connection.Call(command);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return "";
        }
    }

    /// <summary>The number of replicas to which a master streams.</summary>
    public static int ReplicasOnline(IPEndPoint master) => Ask(master, "INFO replication").Split("state=online").Length - 1;

    /// <summary>The address of the only master that a sentinel monitors; null if the sentinel does not answer.</summary>
    public static IPEndPoint? MasterBy(IPEndPoint sentinel)
    {
        var info = Ask(sentinel, "INFO sentinel");
        var at = info.IndexOf(AddressField, StringComparison.Ordinal);
        return at < 0 ? null : IPEndPoint.Parse(info.AsSpan(at + AddressField.Length, info.IndexOf(',', at) - at - AddressField.Length));
    }
}
