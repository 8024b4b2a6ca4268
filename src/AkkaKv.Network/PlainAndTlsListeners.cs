using System.Net;
using AkkaKv.Network.Tls;

namespace AkkaKv.Network;

/// <summary>A server's listeners for its non-TLS port, its TLS port, or both.</summary>
internal sealed class PlainAndTlsListeners : IListener
{
    private readonly List<TcpAcceptor> _acceptors = [];
    private readonly List<InProcessPorts.OpenPort> _ports = [];

    private PlainAndTlsListeners()
    {
    }

    /// <summary>The addresses and actual ports that clients connect to, the plain port first.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. _acceptors.Select(acceptor => acceptor.LocalEndPoint)];

    /// <summary>Binds and listens; accepting begins with <see cref="Start"/>.</summary>
    /// <param name="hosts">The addresses to listen on, as <see cref="ListenAddress.ParseAll"/> reads them.</param>
    /// <param name="port">The non-TLS port. With 0, no such port is opened if there is a TLS port; otherwise the system chooses one.</param>
    /// <param name="tlsPort">The port with TLS; 0: none.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="tls">The certificates of the TLS port.</param>
    /// <param name="accepted">Gets each accepted socket. Runs on the accepting thread.</param>
    /// <exception cref="PortOpenFailedException">A port cannot be opened; all ports then stay closed.</exception>
    public static PlainAndTlsListeners Open(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted)
    {
        var listeners = new PlainAndTlsListeners();
        var addresses = ListenAddress.ParseAll(hosts);
        try
        {
            if (port != 0 || tlsPort == 0)
            {
                listeners.Open("port", addresses, port, backlog, tls: null, accepted);
            }

            if (tlsPort != 0)
            {
                listeners.Open("tls-port", addresses, tlsPort, backlog, tls, accepted);
            }

            return listeners;
        }
        catch
        {
            listeners.Dispose();
            throw;
        }
    }

    /// <summary>Starts accepting connections on all ports.</summary>
    public void Start()
    {
        _ports.ForEach(InProcessPorts.Add);
        foreach (var acceptor in _acceptors)
        {
            acceptor.Start();
        }
    }

    /// <inheritdoc/>
    public void StartOnSocketThread() => _acceptors.ForEach(acceptor => acceptor.StartOnSocketThread());

    /// <inheritdoc/>
    public void Dispose()
    {
        _ports.ForEach(InProcessPorts.Remove);
        foreach (var acceptor in _acceptors)
        {
            acceptor.Dispose();
        }
    }

    private void Open(string setting, IReadOnlyList<ListenAddress> addresses, int port, int backlog, TlsContext? tls, Action<ConnectedSocket> accepted)
    {
        try
        {
            foreach (var acceptor in TcpAcceptors.Open(addresses, port, backlog, socket => accepted(SystemSocket.Accepted(socket, tls))))
            {
                _acceptors.Add(acceptor);
                _ports.Add(new(acceptor.LocalEndPoint, IsTls: tls is not null, accepted));
            }
        }
        catch (ListenException e)
        {
            throw new PortOpenFailedException(setting, port, e);
        }
    }
}

/// <summary>A port cannot be opened.</summary>
/// <param name="setting">The last part of the setting's path: <c>port</c> or <c>tls-port</c>.</param>
/// <param name="port">The port that cannot be opened.</param>
/// <param name="inner">The error from listening on the port.</param>
public sealed class PortOpenFailedException(string setting, int port, ListenException inner) : Exception(inner.Message, inner)
{
    /// <summary>The last part of the port setting's path: <c>port</c> or <c>tls-port</c>.</summary>
    public string Setting => setting;

    /// <summary>The port that cannot be opened.</summary>
    public int Port => port;

    /// <summary>The address at which the port cannot be opened.</summary>
    public string Host => inner.Host;
}
