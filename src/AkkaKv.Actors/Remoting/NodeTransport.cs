using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using AkkaKv.Actors.Composition;
using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Akka.Remote's transport between the processes of a cluster: TCP, with TLS if configured. It admits only peers that know the cluster's secret
/// (<see cref="NodeHandshake"/>), which Akka.NET's own transport cannot check.
/// </summary>
/// <remarks>
/// Akka creates the transport from the section <c>akka.remote.dot-netty.tcp</c>, with the usual setting names: hostname, port, public-hostname, public-port,
/// enable-ssl, maximum-frame-size, connection-timeout, and our own answer-timeout. The secret is checked only when a connection opens. Open connections stay
/// open when the secret file is rotated: all of them used the old secret, and closing them all would lose votes and lease renewals.
/// </remarks>
public sealed class NodeTransport : Transport
{
    private const int ListenBacklog = 512;
    private const int PendingHandshakesMax = 256;
    private const int FrameLengthMin = 32_000;

    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<NodeAssociation, bool> _associations = new();
    private readonly PendingHandshakes _pending = new(PendingHandshakesMax);
    private readonly LogThrottle _logThrottle = new();
    private readonly CancellationTokenSource _shutdown = new();
    private readonly ILoggingAdapter _log;
    private readonly TimeSpan _handshakeTimeout;
    private readonly TimeSpan _answerTimeout;
    private readonly TimeSpan _flushTimeout;
    private readonly RotatingSecret _secret;
    private readonly TlsContext? _tls;
    private readonly AddressBook _addresses;
    private IReadOnlyList<TcpAcceptor> _acceptors = [];
    private Address _local = Address.AllSystems;

    /// <summary>Creates the transport; called by Akka.Remote.</summary>
    /// <param name="system">The actor system that uses the transport.</param>
    /// <param name="config">The transport's section of the Akka configuration.</param>
    /// <exception cref="ConfigurationException">A transport setting is invalid.</exception>
    public NodeTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        _log = new ActorLog(system.EventStream, nameof(NodeTransport), typeof(NodeTransport));
        var setup = system.Settings.Setup.Get<NodeTransportSetup>();
        _tls = config.GetBoolean("enable-ssl") ? setup.Value.Tls : null;
        _addresses = setup.HasValue ? setup.Value.Addresses : new AddressBook();
        SchemeIdentifier = _tls is null ? "tcp" : "ssl.tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size") ?? 0;
        if (MaximumPayloadBytes is < FrameLengthMin or > int.MaxValue / 4)
        {
            throw new ConfigurationException(
                $"akka.remote.dot-netty.tcp.maximum-frame-size: {MaximumPayloadBytes} is not between {FrameLengthMin} bytes and 512 MB");
        }

        _handshakeTimeout = config.GetTimeSpan("connection-timeout");
        _answerTimeout = config.GetTimeSpan("answer-timeout");
        _flushTimeout = system.Settings.Config.GetTimeSpan("akka.remote.flush-wait-on-shutdown");
        _secret = setup is { HasValue: true, Value.Secret: { } rotating }
            ? rotating
            : new RotatingSecret(system.Settings.Config.GetString("akka.remote.secure-cookie", ""));
        if (!_secret.Value.IsSet)
        {
            throw new ConfigurationException("akka.remote.secure-cookie: is empty");
        }
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        // Subscribe with a synchronous callback instead of an actor, because AssociatedEvent must be handled before Akka.Remote writes to the new connection.
        System.EventStream.Subscribe(new CallbackActorRef(System, associated => OnAssociated((AssociatedEvent)associated)), typeof(AssociatedEvent));
        var host = Config.GetString("hostname");
        var announced = (Host: Config.GetString("public-hostname", ""), Port: Config.GetInt("public-port"));
        _acceptors = TcpAcceptors.Open(
            host, Config.GetInt("port"), ListenBacklog, socket => _ = AcceptInboundAsync(socket, (IPEndPoint)socket.RemoteEndPoint!));
        var self = new HostPort(announced.Host.Length > 0 ? announced.Host : host, announced.Port != 0 ? announced.Port : _acceptors[0].LocalEndPoint.Port);
        _local = self.ToAddress(SchemeIdentifier, System.Name);
        foreach (var acceptor in _acceptors)
        {
            acceptor.Start();
        }

        return await Task.FromResult((_local, _listener)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_shutdown.Token);
        deadline.CancelAfter(_handshakeTimeout);
        try
        {
            return Open(remoteAddress, await DialWithEitherSecretAsync(remoteAddress, deadline.Token).ConfigureAwait(false), isOutbound: true);
        }
        catch (Exception e) when (IsExpected(e))
        {
            // Wrap the error, because Akka treats only InvalidAssociationException as an expected connection failure.
            throw new InvalidAssociationException(
                Explain(e), e is AuthenticationException ? new NodeRefusedException(ConnectionRefusalReason.OtherAuthority, byThisSide: true, Explain(e)) : e);
        }
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        foreach (var acceptor in _acceptors)
        {
            acceptor.Dispose();
        }

        var associations = _associations.Keys.ToArray();
        foreach (var association in associations)
        {
            association.Close();
        }

        var ended = Task.WhenAll(associations.Select(association => association.Ended));
        await Task.WhenAny(ended, Task.Delay(_flushTimeout)).ConfigureAwait(false);
        await _shutdown.CancelAsync().ConfigureAwait(false);
        foreach (var association in associations)
        {
            association.Abort();
        }

        return ended.IsCompleted;
    }

    /// <summary>Whether a connection failure is of a kind that unknown peers, the network or other versions can cause.</summary>
    internal static bool IsExpected(Exception e) => e is NodeRefusedException or InvalidDataException or ObjectDisposedException || TcpConnector.IsFailure(e);

    private static string DescribeSilence(TimeSpan timeout) => $"no answer within {timeout.TotalSeconds:0.###} s";

    private string Explain(Exception e) => e switch
    {
        NodeRefusedException or InvalidDataException => e.Message,
        AuthenticationException => $"it is not a node of this cluster: {e.Message}",
        OperationCanceledException => DescribeSilence(_handshakeTimeout),
        EndOfStreamException or ObjectDisposedException => "the other side closed the connection during the handshake",
        _ => e.GetBaseException().Message,
    };

    /// <summary>
    /// Connects to a peer with the current cluster secret and, if that is refused, with the previous secret. The retry needs a second connection, because a
    /// handshake checks only one secret, in earlier releases too. Akka sees both as a single attempt, so it does not temporarily block (gate) the peer's
    /// address.
    /// </summary>
    private async Task<Stream> DialWithEitherSecretAsync(Address remote, CancellationToken cancellation)
    {
        var secrets = _secret.Value.Accepted;
        try
        {
            return await DialAsync(remote, secrets[0], cancellation).ConfigureAwait(false);
        }
        catch (NodeRefusedException refused) when (refused.Reason == ConnectionRefusalReason.OtherSecret && secrets.Count > 1)
        {
            return await DialAsync(remote, secrets[1], cancellation).ConfigureAwait(false);
        }
    }

    private async Task<Stream> DialAsync(Address remote, string secret, CancellationToken cancellation)
    {
        Stream stream = new NetworkStream(await ConnectAsync(remote, cancellation).ConfigureAwait(false), ownsSocket: true);
        try
        {
            if (_tls is not null)
            {
                stream = await NodeTls.ConnectAsync(stream, _tls, cancellation).ConfigureAwait(false);
            }

            await CreateHandshake(secret, "").InitiateAsync(stream, remote.ToString(), cancellation).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Gives up early, because TCP repeats its attempts ever more slowly, and would be late to notice a repaired network.</summary>
    private async Task<Socket> ConnectAsync(Address remote, CancellationToken cancellation)
    {
        var (host, port) = _addresses.Resolve(remote.ToHostPort());
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(_answerTimeout);
        try
        {
            return await TcpConnector.ConnectAsync(host, port, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException(DescribeSilence(_answerTimeout));
        }
    }

    private NodeAssociation Open(Address remote, Stream stream, bool isOutbound)
    {
        var association = new NodeAssociation(
            _local, remote, stream, (int)MaximumPayloadBytes, _answerTimeout,
            length => _log.Error(
                "A message of {0} bytes to node {1} is dropped: akka.remote.dot-netty.tcp.maximum-frame-size is {2}", length, remote, MaximumPayloadBytes),
            DirectLinks.Of(System).To(remote.WithProtocol($"akka.{SchemeIdentifier}")))
        {
            IsOutbound = isOutbound,
        };
        _associations[association] = true;
        if (isOutbound)
        {
            CloseOtherOutbound(association);
        }

        association.Ended.ContinueWith(_ => _associations.TryRemove(association, out var _), TaskScheduler.Default);
        return association;
    }

    /// <summary>
    /// Closes the other outbound connections to the same peer, because Akka.Remote uses only one at a time. When Akka abandons a connection attempt (for
    /// example when the peer's former process is removed from the cluster), it neither reads nor closes that connection, although the peer keeps sending all
    /// its messages on it.
    /// </summary>
    private void CloseOtherOutbound(NodeAssociation call)
    {
        foreach (var other in ConnectionsTo(call.RemoteAddress).Where(other => other.IsOutbound && other != call))
        {
            other.Close();
        }
    }

    private IEnumerable<NodeAssociation> ConnectionsTo(Address remote) => _associations.Keys.Where(association => association.RemoteAddress.Equals(remote));

    private void OnAssociated(AssociatedEvent associated)
    {
        if (!associated.IsInbound)
        {
            return;
        }

        foreach (var association in ConnectionsTo(associated.RemoteAddress.WithProtocol(SchemeIdentifier)))
        {
            association.OnInboundAccepted();
        }
    }

    private async Task AcceptInboundAsync(Socket socket, IPEndPoint caller)
    {
        SocketOptions.SetNoDelay(socket);
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        var node = _pending.Add(stream);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_shutdown.Token);
        deadline.CancelAfter(_handshakeTimeout);
        try
        {
            NodeRefusedException? objection = null;
            if (_tls is not null)
            {
                (stream, var refusal) = await NodeTls.AcceptAsync(stream, _tls, deadline.Token).ConfigureAwait(false);
                if (refusal is not null)
                {
                    objection = new NodeRefusedException(
                        ConnectionRefusalReason.OtherAuthority, byThisSide: true, $"it is not a node of this cluster: {refusal}");
                }
            }
            var (current, previous) = _secret.Value;
            var remote = Address.Parse(
                await CreateHandshake(current, previous).RespondAsync(stream, objection, deadline.Token).ConfigureAwait(false));
            var listener = await _listener.Task.WaitAsync(deadline.Token).ConfigureAwait(false);
            listener.Notify(new InboundAssociation(Open(remote, stream, isOutbound: false)));
        }
        catch (Exception e) when (IsExpected(e) || e is UriFormatException)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            if (!_shutdown.IsCancellationRequested && e is not NodeRefusedException { Reason: ConnectionRefusalReason.OnlyAskedLevel }
                && _logThrottle.IsDue($"{caller.Address} {e.Message}", Environment.TickCount64))
            {
                _log.Warning("Connection from {0} closed: {1}", caller, Explain(e));
            }
        }
        finally
        {
            _pending.Remove(node);
        }
    }

    private NodeHandshake CreateHandshake(string secret, string previousSecret) =>
        new(secret, _local.ToString(), previousSecret) { RequiredLevel = RequiredFeatureLevel.Of(System).Value };
}
