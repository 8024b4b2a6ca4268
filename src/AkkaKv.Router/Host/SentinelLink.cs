using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Host;

/// <summary>A router's link to one sentinel, which survives the loss of its connections.</summary>
/// <param name="sentinel">The sentinel's RESP port.</param>
/// <param name="masterName">The name of the master whose address is requested from the sentinel.</param>
/// <param name="tls">The certificates for the connection to the sentinel; null without TLS.</param>
/// <param name="network">The network on which the connections to the sentinel are opened.</param>
/// <param name="self">
/// The actor that owns this link to a sentinel. It receives the sentinel's answers and the <see cref="SentinelConnectionEstablished"/> and
/// <see cref="SentinelLost"/> messages.
/// </param>
/// <param name="log">The log of the link to the sentinel.</param>
internal sealed class SentinelLink(HostPort sentinel, string masterName, TlsContext? tls, INetwork network, IMailbox self, ILog log)
{
    /// <summary>The pause before the next attempt to connect to the sentinel.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>How often the sentinel is polled for the master. Polling is needed because a connection that died silently delivers no events.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private volatile SentinelSubscription? _subscription;
    private bool _isClosed;
    private bool _wasReachable = true;

    /// <summary>
    /// Begins an attempt to connect to the sentinel. The attempt ends with one <see cref="SentinelLost"/>, when it fails or the connection breaks.
    /// </summary>
    public void Connect() => network.Connect(new ConnectRequest(sentinel.Host, sentinel.Port, tls), OnConnectEnded);

    /// <summary>Asks the sentinel for the master's address again.</summary>
    public void Poll() => _subscription?.Poll();

    /// <summary>Logs that a sentinel has become unreachable, without repeating the message for every failed reconnection attempt.</summary>
    public void OnLost(SentinelLost lost)
    {
        if (_wasReachable)
        {
            log.Info("Sentinel {0} is not reachable: {1}", sentinel, lost.Reason);
        }

        _wasReachable = lost.WasConnected;
    }

    /// <summary>Closes the connection to the sentinel, even if it is still being opened.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        _subscription?.Close();
    }

    /// <summary>Handles the result of an attempt to connect to the sentinel. Runs on a network thread.</summary>
    private void OnConnectEnded(ConnectResult result)
    {
        if (!result.IsConnected)
        {
            self.Post(new SentinelLost(result.Error.Message, WasConnected: false));
            return;
        }
        SentinelSubscription subscription;
        lock (_gate)
        {
            if (_isClosed)
            {
                result.Socket.Dispose();
                return;
            }
            _subscription = subscription = new SentinelSubscription(result.Socket, masterName, self);
        }
        self.Post(new SentinelConnectionEstablished());
        subscription.Begin();
    }
}

/// <summary>To a sentinel link's actor: the connection is established.</summary>
internal sealed record SentinelConnectionEstablished;

/// <summary>Tells the actor of a router's link to a sentinel that the connection has ended or could not be established.</summary>
internal sealed record SentinelLost(string Reason, bool WasConnected);
