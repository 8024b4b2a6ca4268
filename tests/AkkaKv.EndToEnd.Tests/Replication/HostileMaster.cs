using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>The bytes that a master sends in a full resynchronisation.</summary>
/// <param name="Snapshot">The RDB snapshot that the master sent.</param>
/// <param name="Stream">The replication stream that followed the snapshot.</param>
internal sealed record RecordedFullSyncBytes(byte[] Snapshot, byte[] Stream)
{
    /// <summary>
    /// Connects to a master as a replica with SYNC, and reads its length-prefixed snapshot. Then runs <paramref name="write"/>, and records the replication
    /// stream until it contains <paramref name="endMarker"/>.
    /// </summary>
    public static async Task<RecordedFullSyncBytes> RecordAsync(int port, Func<Task> write, string endMarker)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultDeadline);
        using var tcp = new TcpClient("127.0.0.1", port);
        var stream = tcp.GetStream();
        await stream.WriteAsync("SYNC\r\n"u8.ToArray(), deadline.Token);
        var header = "";
        var one = new byte[1];
        while (!header.EndsWith('\n') || header == "\n")
        {
            header = header == "\n" ? "" : header;
            await stream.ReadExactlyAsync(one, deadline.Token);
            header += (char)one[0];
        }

        var snapshot = new byte[int.Parse(header.AsSpan(1), CultureInfo.InvariantCulture)];
        await stream.ReadExactlyAsync(snapshot, deadline.Token);
        await write();
        var received = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (!Encoding.Latin1.GetString(received.ToArray()).Contains(endMarker, StringComparison.Ordinal))
        {
            received.Write(buffer, 0, await stream.ReadAsync(buffer, deadline.Token));
        }

        return new RecordedFullSyncBytes(snapshot, received.ToArray());
    }
}

/// <summary>A master that answers the handshake of a replica and then sends whatever the test wants.</summary>
internal sealed class HostileMaster : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public HostileMaster() => _listener.Start();

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>
    /// Accepts a replica's next connection, answers its handshake, and sends <paramref name="bytes"/> as the reply to PSYNC. Then ends its output and waits for
    /// the replica to disconnect. If <paramref name="answersHandshake"/> is false, the bytes are sent as the reply to the replica's first request.
    /// </summary>
    public async Task ServeOnceAsync(byte[] bytes, bool answersHandshake = true)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultDeadline);
        using var replica = await _listener.AcceptTcpClientAsync(deadline.Token);
        var stream = replica.GetStream();
        try
        {
            if (answersHandshake)
            {
                await AnswerUntilPsyncAsync(stream, deadline.Token);
            }

            await stream.WriteAsync(bytes, deadline.Token);
            replica.Client.Shutdown(SocketShutdown.Send);
            var nothing = new byte[4096];
            while (await stream.ReadAsync(nothing, deadline.Token) > 0)
            {
                // Read and discard the replica's acknowledgements until it closes the connection.
            }
        }
        catch (IOException)
        {
            // Ignore the I/O error: the replica under test is allowed to disconnect from the fake master.
        }
    }

    public void Dispose() => _listener.Stop();

    /// <summary>Answers a replica's handshake until it sends PSYNC. The requests are RESP arrays, but only the lines with command names are examined.</summary>
    private static async Task AnswerUntilPsyncAsync(NetworkStream stream, CancellationToken stop)
    {
        using var reader = new StreamReader(stream, Encoding.Latin1, leaveOpen: true);
        while (await reader.ReadLineAsync(stop) is { } line)
        {
            switch (line)
            {
                case "PING":
                    await stream.WriteAsync("+PONG\r\n"u8.ToArray(), stop);
                    break;
                case "REPLCONF":
                    await stream.WriteAsync("+OK\r\n"u8.ToArray(), stop);
                    break;
                case "PSYNC":
                    return;
            }
        }
    }
}
