using System.Net;
using System.Net.Sockets;
using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// The RESP connections of a sentinel's master monitor, keyed by the numbers that the monitor gave them. Converts replies and connection events into inputs for
/// the monitor's state machine.
/// </summary>
/// <param name="monitor">The monitor's actor.</param>
/// <param name="network">The network on which the monitor's connections are opened.</param>
/// <param name="tls">The certificates for the monitor's connections; null without TLS.</param>
/// <param name="traffic">Counts the bytes of the monitor's connections.</param>
internal sealed class MasterMonitorConnections(IMailbox monitor, INetwork network, TlsContext? tls, TrafficCounters traffic)
{
    private readonly Dictionary<int, MonitoredNodeConnection> _links = [];
    private readonly HashSet<int> _connecting = [];
    private readonly ActorConnector _connects = new(network);

    /// <summary>Gives the proof of membership to offer at an address, or null.</summary>
    public Func<HostPort, MemberProof?>? ProofFor { get; init; }

    /// <summary>Converts a RESP reply from a monitored server into an input for the sentinel's master monitor.</summary>
    public static SentinelInput Translate(MonitorLinkReply reply)
    {
        if (reply.Tag == SentCommandPurpose.Opinion && reply.Value is { Kind: RespKind.Array, Items.Count: 3 } opinion)
        {
            var leader = opinion[1].Text;
            return new MasterDownReplyArrived(reply.Link, opinion[0].Integer == 1, leader == "*" ? "" : leader, opinion[2].Integer);
        }

        var kind = reply.Value.Kind switch
        {
            RespKind.SimpleString => InstanceReplyKind.Status,
            RespKind.Error => InstanceReplyKind.Error,
            RespKind.Bulk or RespKind.Verbatim => InstanceReplyKind.Text,
            _ => InstanceReplyKind.Other,
        };
        return new ReplyArrived(reply.Link, reply.Tag, kind, kind == InstanceReplyKind.Other ? "" : reply.Value.Text);
    }

    /// <summary>Begins to open a connection for the monitor. The monitor's actor gets a <see cref="MonitorConnectResult"/>.</summary>
    public void Open(OpenLink open)
    {
        _connecting.Add(open.Link);
        _connects.Connect(new ConnectRequest(open.Address.Host, open.Address.Port, tls), result => monitor.Post(new MonitorConnectResult(open, result)));
    }

    /// <summary>Handles the result of an attempt to connect, and returns the events to pass to the sentinel's master monitor.</summary>
    public SentinelInput[] OnConnectEnded(MonitorConnectResult ended)
    {
        var (link, host, result) = (ended.Open.Link, ended.Open.Address.Host, ended.Result);
        _connects.Take(result.Socket);
        if (!_connecting.Remove(link))
        {
            // Close the socket, because the monitor has abandoned this attempt to connect.
            result.Socket?.Dispose();
            return [];
        }

        if (result.Socket is not { } socket)
        {
            return [new LinkLost(
                link, result.Error is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? LinkFailure.Refused : LinkFailure.Unreachable)];
        }

        var opened = new LinkOpened(link) { LocalHost = socket.LocalEndPoint.Address.ToString() };
        SentinelInput[] inputs = IPAddress.TryParse(host, out _) ? [opened] : [new HostNameResolved(host, socket.RemoteEndPoint.Address.ToString()), opened];
        var connection = new MonitoredNodeConnection(socket, traffic, link, monitor);
        _links.Add(link, connection);
        connection.Introduce(ProofFor?.Invoke(ended.Open.Address));
        connection.StartReceiving();
        return inputs;
    }

    /// <summary>Converts the end of a connection into a monitor input. Returns null if the monitor has closed the connection already.</summary>
    public LinkLost? OnEnded(MonitorLinkClosed ended) => _links.Remove(ended.Link) ? new LinkLost(ended.Link, LinkFailure.Reset) : null;

    /// <summary>Sends a command, unless its connection has ended.</summary>
    public void Send(SendCommand send) => _links.GetValueOrDefault(send.Link)?.SendCommand(send.Tag, send.Arguments);

    /// <summary>Closes one of the monitor's connections, or abandons the attempt to open it.</summary>
    public void Close(int link)
    {
        _connecting.Remove(link);
        if (_links.Remove(link, out var connection))
        {
            connection.Drop();
        }
    }

    /// <summary>Closes all connections, including those still being opened.</summary>
    public void CloseAll()
    {
        _connects.Close();
        foreach (var connection in _links.Values)
        {
            connection.Drop();
        }
    }
}
