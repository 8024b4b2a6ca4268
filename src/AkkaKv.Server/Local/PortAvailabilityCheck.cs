using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Server.Local;

/// <summary>Checks, before a local cluster is started, whether any of its ports is already in use.</summary>
internal static class PortAvailabilityCheck
{
    /// <summary>Returns one error message for each port that the planned local topology needs but cannot listen on.</summary>
    public static IReadOnlyList<string> Problems(LocalTopologyPlan plan)
    {
        var problems = new List<string>();
        foreach (PlannedProcess process in plan.Processes)
        {
            if (Problem(process.Address.Port) is { } reason)
            {
                problems.Add($"port {process.Address.Port} of {process.Name}: {reason}");
            }

            if (Problem(process.RemotingPort) is { } remotingReason)
            {
                problems.Add($"port {process.RemotingPort} of {process.Name} (cluster): {remotingReason}");
            }

            if (Problem(process.HttpPort) is { } httpReason)
            {
                problems.Add($"port {process.HttpPort} of {process.Name} (http): {httpReason}");
            }
        }
        return problems;
    }

    private static string? Problem(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            socket.Listen();
            return null;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => "is in use",
                SocketError.AccessDenied => "may only be used by root",
                _ => e.Message,
            };
        }
    }
}
