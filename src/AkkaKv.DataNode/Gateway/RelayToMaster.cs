using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.Gateway;

/// <summary>A replica's side of <c>CLIENT ROUTED RELAY</c>. It joins a member's only channel to a socket to the master. Thread-safe.</summary>
/// <param name="caller">The member's connection, whose session has ended.</param>
/// <param name="traffic">Counts the relayed bytes.</param>
internal sealed class RelayToMaster(TcpConnection caller, TrafficCounters traffic)
{
    private const int KeepaliveSeconds = 10;

    /// <summary>The socket to the master, until the channel takes it over.</summary>
    private ConnectedSocket? _master;
    private TcpConnection? _channel;

    public void OnConnected(ConnectResult result)
    {
        if (!result.IsConnected)
        {
            caller.Close();
            return;
        }

        result.Socket.SetKeepalive(KeepaliveSeconds);
        Interlocked.Exchange(ref _master, result.Socket);
        var reply = new OutputBuffer();
        reply.Write(":1\r\n"u8);
        caller.Send(reply);
        EndIfCallerHasGone();
    }

    public void OnChannelOpened(ConnectedSocket channel)
    {
        if (Interlocked.Exchange(ref _master, null) is not { } master)
        {
            caller.Close();
            return;
        }

        Interlocked.Exchange(ref _channel, SplicedConnection.Join(channel, master, traffic));
        EndIfCallerHasGone();
    }

    public void EndIfCallerHasGone()
    {
        if (caller.IsClosed)
        {
            Interlocked.Exchange(ref _master, null)?.Dispose();
            Interlocked.Exchange(ref _channel, null)?.Close();
        }
    }
}
