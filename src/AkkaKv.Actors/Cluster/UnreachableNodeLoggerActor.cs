using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Dispatch;
using AkkaKv.Actors.Remoting;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>
/// Logs why another node cannot be reached, once per reason rather than per attempt: a node that is down is retried several times a second. A refused handshake
/// is logged again every minute, because it persists until an operator fixes it.
/// </summary>
internal sealed class UnreachableNodeLoggerActor : LightweightReceiveActor
{
    private readonly ILoggingAdapter _log = Context.GetActorLog();
    private readonly Dictionary<Address, (string Reason, long At)> _reported = [];

    /// <summary>Creates the actor that logs why other nodes cannot be reached.</summary>
    public UnreachableNodeLoggerActor()
    {
        Receive<AssociationErrorEvent>(OnError);
        Receive<AssociatedEvent>(OnAssociated);
    }

    /// <inheritdoc/>
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociatedEvent));
    }

    /// <inheritdoc/>
    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void OnError(AssociationErrorEvent error)
    {
        var cause = error.Cause.GetBaseException();
        var reason = cause.Message;
        var now = Environment.TickCount64;
        if (_reported.TryGetValue(error.RemoteAddress, out var reported) && reported.Reason == reason
            && (cause is not NodeRefusedException || now - reported.At < LogThrottle.SilenceMs))
        {
            return;
        }

        _reported[error.RemoteAddress] = (reason, now);
        _log.Warning("No connection to node {0}: {1}", error.RemoteAddress, reason);
    }

    private void OnAssociated(AssociatedEvent associated)
    {
        if (_reported.Remove(associated.RemoteAddress))
        {
            _log.Info("Node {0} is reachable again", associated.RemoteAddress);
        }
    }
}
