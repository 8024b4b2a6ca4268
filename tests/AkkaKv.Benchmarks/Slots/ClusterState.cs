using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Slots;

/// <summary>What a master says of its cluster.</summary>
internal static class ClusterState
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Waits until it takes writes, or sends them on to whom they belong.</summary>
    public static void AwaitOk(int port)
    {
        var waiting = Stopwatch.StartNew();
        while (Objection(port) is { } objection)
        {
            if (waiting.Elapsed > Patience)
                throw new TimeoutException($"The cluster of port {port} did not serve: {objection}");
            Thread.Sleep(50);
        }
    }

    private static string? Objection(int port)
    {
        try
        {
            using var connection = new RespConnection(port);
            if (!connection.Call("CLUSTER INFO").Contains("cluster_state:ok", StringComparison.Ordinal))
                return "its state is not ok";
            connection.Call("DEL", $"{{{ClusterWriter.Tags[0]}}}");
            return null;
        }
        catch (Exception exception) when (exception is SocketException or IOException or InvalidOperationException)
        {
            return exception.Message.Contains("MOVED", StringComparison.Ordinal) ? null : exception.Message;
        }
    }
}
