using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Benchmarks.Conditions;

/// <summary>A loopback port in front of a server that lengthens round trips, without limiting the bytes in flight.</summary>
internal sealed class DelayingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public DelayingRelay(int targetPort)
    {
        _listener.Start();
        Run(() =>
        {
            while (true)
            {
                var near = _listener.AcceptSocket();
                Run(() => Serve(near, targetPort));
            }
        });
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>What is added to the round trips of replicas, and to those of other connections.</summary>
    public (int Replicas, int Others) DelayMs { get; set; }

    public void Dispose() => _listener.Dispose();

    private static void Run(Action work) => new Thread(() =>
    {
        try
        {
            work();
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            // One of the sockets was closed.
        }
    })
    { IsBackground = true }.Start();

    private static void Pump(Socket from, Socket to, Func<byte[], int> delayMs)
    {
        var pending = new BlockingCollection<(byte[] Bytes, long DueAt)>();
        Run(() =>
        {
            using var closing = to;
            foreach (var (bytes, dueAt) in pending.GetConsumingEnumerable())
            {
                if ((int)Math.Round(-Stopwatch.GetElapsedTime(dueAt).TotalMilliseconds) is > 0 and var leftMs)
                {
                    Thread.Sleep(leftMs);
                }

                to.Send(bytes);
            }
        });
        try
        {
            var buffer = new byte[64 * 1024];
            while (buffer[..from.Receive(buffer)] is { Length: > 0 } bytes)
            {
                pending.Add((bytes, Stopwatch.GetTimestamp() + (delayMs(bytes) * Stopwatch.Frequency / 1000)));
            }
        }
        finally
        {
            pending.CompleteAdding();
        }
    }

    private void Serve(Socket near, int targetPort)
    {
        using var closing = near;
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        near.NoDelay = far.NoDelay = true;
        far.Connect(IPAddress.Loopback, targetPort);
        Run(() => Pump(far, near, _ => 0));
        var isReplica = false;
        Pump(near, far, bytes => (isReplica |= bytes.AsSpan().IndexOf("PSYNC"u8) >= 0) ? DelayMs.Replicas : DelayMs.Others);
    }
}
