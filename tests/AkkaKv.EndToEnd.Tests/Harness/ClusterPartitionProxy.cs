using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using AkkaKv.Actors.Remoting;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A proxy for the cluster ports of nodes on loopback, which can cut links between them. It identifies a node by the announced port in its greeting.
/// </summary>
public sealed class ClusterPartitionProxy : IDisposable
{
    private const int GreetingLengthMax = 2_048;

    private readonly Lock _gate = new();
    private readonly List<TcpListener> _listeners = [];
    private readonly List<(int Caller, int Called, TcpClient Connection)> _connections = [];
    private Func<int, int, bool> _isCut = (_, _) => false;

    /// <summary>Starts forwarding connections from the cluster port that a node announces to the port on which it really listens.</summary>
    public void Add(int announcedPort, int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, announcedPort);
        listener.Start();
        _listeners.Add(listener);
        _ = AcceptAsync(listener, announcedPort, port);
    }

    /// <summary>
    /// Partitions two groups of nodes, given by their announced ports: closes the connections between the groups and refuses new ones. All other connections
    /// work.
    /// </summary>
    public void Cut(int[] one, int[] other)
    {
        lock (_gate)
        {
            _isCut = (a, b) => (one.Contains(a) && other.Contains(b)) || (one.Contains(b) && other.Contains(a));
            foreach (var link in _connections.Where(link => _isCut(link.Caller, link.Called)))
            {
                link.Connection.Dispose();
            }
        }
    }

    /// <summary>Restores all links between the nodes.</summary>
    public void Heal() => Cut([], []);

    /// <inheritdoc/>
    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private async Task AcceptAsync(TcpListener listener, int announcedPort, int port)
    {
        try
        {
            while (true)
            {
                _ = ForwardAsync(await listener.AcceptTcpClientAsync().ConfigureAwait(false), announcedPort, port);
            }
        }
        catch (Exception e) when (IsClosed(e))
        {
            // The listener was closed because the test is over.
        }
    }

    private async Task ForwardAsync(TcpClient accepted, int announcedPort, int port)
    {
        using TcpClient near = accepted;
        using var far = new TcpClient { NoDelay = true };
        try
        {
            near.NoDelay = true;
            byte[] greeting = await LengthPrefixedFrames.ReadAsync(near.GetStream(), GreetingLengthMax, CancellationToken.None).ConfigureAwait(false);
            NodeHandshake.Decode(greeting, out string caller, out _);
            int callerPort = Address.Parse(caller).Port!.Value;
            lock (_gate)
            {
                if (_isCut(callerPort, announcedPort))
                {
                    return;
                }

                _connections.Add((callerPort, announcedPort, near));
            }

            await far.ConnectAsync(IPAddress.Loopback, port).ConfigureAwait(false);
            await LengthPrefixedFrames.WriteAsync(far.GetStream(), greeting, CancellationToken.None).ConfigureAwait(false);
            await Task.WhenAny(near.GetStream().CopyToAsync(far.GetStream()), far.GetStream().CopyToAsync(near.GetStream())).ConfigureAwait(false);
        }
        catch (Exception e) when (IsClosed(e))
        {
            // The proxy cut the connection, or one of the two nodes closed it.
        }
    }

    private static bool IsClosed(Exception e) => e is IOException or SocketException or InvalidOperationException;
}
