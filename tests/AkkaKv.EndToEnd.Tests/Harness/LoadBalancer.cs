using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A port of 127.0.0.1 that gives each connection to the next running member of a <see cref="StartedCluster"/>. It notes each error reply and each disconnect
/// by a member, because libraries recover from many without a log line.
/// </summary>
public sealed class LoadBalancer : IDisposable
{
    private readonly ClusterMember[] _members;
    private readonly string[]? _login;
    private readonly TcpListener _listener;
    private readonly ConcurrentDictionary<Socket, ClusterMember> _sessions = new();
    private int _connections;

    /// <summary>Spreads clients over some members.</summary>
    /// <param name="members">The members that get clients while they run.</param>
    /// <param name="login">The request that logs each connection in, for clients that know only a port; null if the clients log in themselves.</param>
    public LoadBalancer(IEnumerable<ClusterMember> members, string[]? login)
    {
        _members = [.. members];
        _login = login;
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _listener.Start();
        _ = AcceptAsync();
    }

    /// <summary>Spreads clients over all members, and logs them in.</summary>
    public LoadBalancer(StartedCluster cluster)
        : this(cluster.Members, cluster.LoginRequest)
    {
    }

    /// <summary>The port for the clients.</summary>
    public int Port { get; } = FreePorts.One();

    /// <summary>The error replies and disconnects so far.</summary>
    public ConcurrentQueue<string> Incidents { get; } = new();

    /// <summary>Resets the connections to a member, as HAProxy's <c>on-marked-down shutdown-sessions</c> does. Unsent requests are discarded.</summary>
    public void ShutDownSessions(ClusterMember member)
    {
        foreach ((Socket socket, _) in _sessions.Where(session => session.Value == member))
        {
            socket.Close(timeout: 0);
        }
    }

    /// <summary>Accepts no more connections. The open ones end with their clients.</summary>
    public void Dispose() => _listener.Dispose();

    /// <summary>NOSCRIPT does not count: it is how a library learns that it has to load a script.</summary>
    private static IEnumerable<string> ErrorsIn(RespValue reply) =>
        reply.IsError && !reply.Text.StartsWith("NOSCRIPT", StringComparison.Ordinal) ? [reply.Text] : reply.Items.SelectMany(ErrorsIn);

    /// <summary>Returns false if the client has gone.</summary>
    private static async Task<bool> TrySendAsync(NetworkStream client, ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await client.WriteAsync(bytes);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync(), _connections++);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private async Task ServeAsync(TcpClient accepted, int number)
    {
        using TcpClient client = accepted, server = new() { NoDelay = true };
        client.NoDelay = true;
        ClusterMember[] running = [.. _members.Where(member => member.IsRunning).DefaultIfEmpty(_members[0])];
        ClusterMember member = running[number % running.Length];
        Socket socket = server.Client;
        _sessions[socket] = member;
        try
        {
            await server.ConnectAsync(member.Host, ClusterMember.ClientPort);
            await LogInAsync(server.GetStream());
            Task replies = CarryRepliesAsync(member, server.GetStream(), client.GetStream());
            if (await Task.WhenAny(replies, client.GetStream().CopyToAsync(server.GetStream())) == replies)
            {
                await replies;
            }
        }
        catch (Exception e) when (e is SocketException or IOException or InvalidOperationException)
        {
            Note(member, e.Message);
        }
        finally
        {
            _sessions.TryRemove(socket, out _);
        }
    }

    private async Task LogInAsync(NetworkStream server)
    {
        if (_login is null)
        {
            return;
        }

        var request = new ArrayBufferWriter<byte>();
        RequestWriter.Write(request, _login);
        await server.WriteAsync(request.WrittenMemory);

        // Nothing else has been sent, so the reader cannot take more than this reply.
        using var reader = new StreamReader(server, leaveOpen: true);
        if (await reader.ReadLineAsync() is var reply and not "+OK")
        {
            throw new IOException($"the login failed: {reply}");
        }
    }

    /// <summary>Returns when the client has gone, and throws when the member ends the connection.</summary>
    private async Task CarryRepliesAsync(ClusterMember member, NetworkStream server, NetworkStream client)
    {
        var reader = new ReplyReader();
        byte[] buffer = new byte[64 * 1024];
        int end = 0;
        while (await server.ReadAsync(buffer.AsMemory(end)) is var length and > 0)
        {
            int start = 0;
            while (reader.Read(buffer.AsSpan(0, end + length), ref start, out RespValue reply) == ParseStatus.Ok)
            {
                ErrorsIn(reply).ToList().ForEach(error => Note(member, error));
            }

            if (!await TrySendAsync(client, buffer.AsMemory(end, length)))
            {
                return;
            }

            buffer.AsSpan(start..(end + length)).CopyTo(buffer);
            end += length - start;
            if (end == buffer.Length)
            {
                Array.Resize(ref buffer, 2 * end);
            }
        }

        throw new IOException("the member closed a connection");
    }

    private void Note(ClusterMember member, string incident) => Incidents.Enqueue($"{DateTime.Now:HH:mm:ss.fff} at {member}: {incident}");
}
