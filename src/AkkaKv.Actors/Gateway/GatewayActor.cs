using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.DataNode.Gateway;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Gateway;

/// <summary>
/// <c>/user/gateway</c>: the data node's RESP port and Unix socket. It accepts and counts connections, and closes them when it stops. Requests go from the
/// socket's thread directly to the keyspace actor.
/// </summary>
public sealed class GatewayActor : LightweightReceiveActor
{
    private readonly ClientPorts _ports;

    /// <summary>Creates a gateway that opens its ports when it receives <see cref="OpenPortsRequest"/>.</summary>
    /// <param name="settings">The addresses and ports on which the gateway listens.</param>
    /// <param name="inForce">The live settings that say which clients are accepted, and how many. CONFIG SET changes them on the keyspace thread.</param>
    /// <param name="tls">The TLS certificates of the gateway's ports.</param>
    /// <param name="keyspace">The keyspace actor, which executes the clients' requests.</param>
    /// <param name="traffic">Counts the bytes on the sockets.</param>
    /// <param name="desk">Answers clients while a long script runs.</param>
    public GatewayActor(GatewaySettings settings, ServerSettings inForce, TlsContext tls, IActorRef keyspace, TrafficCounters traffic, BusyScriptResponder desk)
    {
        var machine = Context.GetMachine();
        var mailbox = keyspace.AsMailbox();
        var clients = new ClientConnectionServices(
            mailbox, Self.AsMailbox(), traffic, desk, machine.Clock, machine.Workers, new RequestBatchGroup(machine.Network, mailbox));
        _ports = new ClientPorts(settings, inForce, tls, machine.Network, clients, Context.GetActorLog().AsLog());
        Receive<OpenPortsRequest>(_ => OnListen());
        Receive<DataLoaded>(_ => OnDataLoaded());
        Receive<SocketAccepted>(accepted => _ports.Admit(accepted.Socket));
        Receive<SocketClosed>(closed => _ports.Forget(closed.Connection));
    }

    /// <inheritdoc/>
    private protected override bool SurvivesExceptions => true;

    /// <summary>The Akka props that create a <see cref="GatewayActor"/>; see its constructor.</summary>
    public static Props Props(
        GatewaySettings settings, ServerSettings inForce, TlsContext tls, IActorRef keyspace, TrafficCounters traffic, BusyScriptResponder desk) =>
        Akka.Actor.Props.Create(() => new GatewayActor(settings, inForce, tls, keyspace, traffic, desk));

    /// <inheritdoc/>
    protected override void PostStop() => _ports.Close();

    private void OnDataLoaded()
    {
        _ports.AnnounceReady();
        Sender.Tell(DataLoaded.Instance);
    }

    private void OnListen()
    {
        try
        {
            Sender.Tell(_ports.Open());
        }
        catch (Exception e) when (e is PortOpenFailedException or UnixSocketException)
        {
            Sender.Tell(new Status.Failure(e));
        }
    }
}
