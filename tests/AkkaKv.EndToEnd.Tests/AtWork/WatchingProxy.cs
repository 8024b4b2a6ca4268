using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>A TCP proxy that notes each error reply and each disconnect by the server, because libraries recover from many without a log line.</summary>
internal sealed class WatchingProxy : IDisposable
{
    private readonly int _target;
    private readonly TcpListener _listener;

    public WatchingProxy(int target)
    {
        _target = target;
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port { get; } = FreePorts.One();

    public ConcurrentQueue<string> Incidents { get; } = new();

    /// <summary>Accepts no more connections. The open ones end with their clients.</summary>
    public void Dispose() => _listener.Dispose();

    /// <summary>NOSCRIPT does not count: it is how a library learns that it has to load a script.</summary>
    private static IEnumerable<string> ErrorsIn(RespValue reply) =>
        reply.IsError && !reply.Text.StartsWith("NOSCRIPT", StringComparison.Ordinal) ? [reply.Text] : reply.Items.SelectMany(ErrorsIn);

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using TcpClient client = accepted, server = new() { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _target);
        Task<bool> replies = CarryRepliesAsync(server.GetStream(), client.GetStream());
        if (await Task.WhenAny(client.GetStream().CopyToAsync(server.GetStream()), replies) == replies && await replies)
        {
            Incidents.Enqueue("the server closed a connection");
        }
    }

    /// <summary>Returns true if the server ends the connection, and false if the client does.</summary>
    private async Task<bool> CarryRepliesAsync(NetworkStream server, NetworkStream client)
    {
        var (reader, buffer, end, isReading) = (new ReplyReader(), new byte[64 * 1024], 0, true);
        try
        {
            for (; await server.ReadAsync(buffer.AsMemory(end)) is var length and > 0; isReading = true)
            {
                int start = 0;
                while (reader.Read(buffer.AsSpan(0, end + length), ref start, out RespValue reply) == ParseStatus.Ok)
                {
                    ErrorsIn(reply).ToList().ForEach(Incidents.Enqueue);
                }

                isReading = false;
                await client.WriteAsync(buffer.AsMemory(end, length));
                buffer.AsSpan(start..(end + length)).CopyTo(buffer);
                end += length - start;
            }
        }
        catch (IOException)
        {
            // A reset ends the connection, too.
        }

        return isReading;
    }
}
