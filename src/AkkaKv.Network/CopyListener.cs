using System.Net;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>One shard copy's use of its machine's <see cref="SharedPort"/>s.</summary>
internal sealed class CopyListener(int copy, Action<ConnectedSocket> accepted) : IListener
{
    private readonly List<(SharedPort Port, TlsContext? Tls)> _ports = [];
    private readonly List<InProcessPorts.OpenPort> _inProcess = [];

    /// <inheritdoc/>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. _inProcess.Select(port => port.EndPoint)];

    /// <inheritdoc cref="INetwork.ListenAsCopy"/>
    public static CopyListener Open(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted)
    {
        var listener = new CopyListener(CopyPorts.CopyOf(Math.Max(port, tlsPort)), accepted);
        try
        {
            listener.Add("port", hosts, CopyPorts.MachinePortOf(port), backlog, tls: null);
            listener.Add("tls-port", hosts, CopyPorts.MachinePortOf(tlsPort), backlog, tls);
            return listener;
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Start()
    {
        _inProcess.ForEach(InProcessPorts.Add);
        foreach (var (port, tls) in _ports)
        {
            port.Serve(copy, socket => accepted(SystemSocket.Accepted(socket, tls)));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _inProcess.ForEach(InProcessPorts.Remove);
        _ports.ForEach(used => used.Port.Release(copy));
        _ports.Clear();
    }

    private void Add(string setting, string hosts, int port, int backlog, TlsContext? tls)
    {
        if (port == 0)
        {
            return;
        }

        try
        {
            var shared = SharedPort.Acquire(hosts, port, backlog, isTls: tls is not null);
            _ports.Add((shared, tls));
            _inProcess.AddRange(shared.EndPoints.Select(endPoint => new InProcessPorts.OpenPort(endPoint, IsTls: tls is not null, accepted, copy)));
        }
        catch (ListenException e)
        {
            throw new PortOpenFailedException(setting, port, e);
        }
    }
}
