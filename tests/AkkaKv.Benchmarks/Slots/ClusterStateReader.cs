using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>Reads the cluster state that a master reports.</summary>
internal static class ClusterStateReader
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Waits until the master accepts or redirects writes.</summary>
    public static void AwaitOk(int port)
    {
        var waiting = Stopwatch.StartNew();
        while (Objection(port) is { } objection)
        {
            if (waiting.Elapsed > Patience)
            {
                throw new TimeoutException($"The cluster of port {port} did not serve: {objection}");
            }

            Thread.Sleep(50);
        }
    }

    private static string? Objection(int port)
    {
        try
        {
            using var connection = new RespConnection(port);
            if (!connection.Call("CLUSTER INFO").Contains("cluster_state:ok", StringComparison.Ordinal))
            {
                return "its state is not ok";
            }

            connection.Call("DEL", $"{{{SlotMoveLatencyClient.Tags[0]}}}");
            return null;
        }
        catch (Exception exception) when (exception is SocketException or IOException or InvalidOperationException)
        {
            return exception.Message.Contains("MOVED", StringComparison.Ordinal) ? null : exception.Message;
        }
    }
}
