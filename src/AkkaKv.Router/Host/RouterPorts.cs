using System.Net;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Router.Host;

/// <summary>A router's ports for clients. They are closed while it is cut off, because a plain TCP check succeeds as long as anything listens.</summary>
internal sealed class RouterPorts(RouterSettings settings, TlsContext tls, INetwork network, Action<ConnectedSocket> accept, ILog log)
{
    private const int Backlog = 511;

    private IListener? _listener;
    private bool _isSuspended;
    private bool _hasReportedFailure;

    /// <summary>Whether clients can connect.</summary>
    public bool AreOpen => _listener is not null;

    /// <summary>Opens the ports, and returns their addresses.</summary>
    /// <exception cref="PortOpenFailedException">A port cannot be opened.</exception>
    public IReadOnlyList<IPEndPoint> Open()
    {
        _listener = network.Listen(settings.Host, settings.Port, settings.TlsPort, Backlog, tls, accept);
        _listener.StartOnSocketThread();
        return _listener.EndPoints;
    }

    /// <summary>Closes the ports for good. Accepted connections stay open.</summary>
    public void Close()
    {
        _listener?.Dispose();
        (_listener, _isSuspended) = (null, false);
    }

    /// <summary>Closes the ports until <see cref="Resume"/>.</summary>
    public void Suspend()
    {
        if (AreOpen)
        {
            Close();
            (_isSuspended, _hasReportedFailure) = (true, false);
            log.Warning("The router reaches no shard, and refuses new clients so that they try another machine. Check the network and the other machines");
        }
    }

    /// <summary>Opens suspended ports again. After a failure, the next call tries again.</summary>
    public void Resume()
    {
        if (!_isSuspended)
        {
            return;
        }

        try
        {
            Open();
            _isSuspended = false;
            log.Info("The router accepts new clients again");
        }
        catch (PortOpenFailedException failure)
        {
            if (!_hasReportedFailure)
            {
                log.Warning("The router cannot open its port {0} again, and keeps trying: {1}", failure.Port, failure.Message);
            }

            _hasReportedFailure = true;
        }
    }
}
