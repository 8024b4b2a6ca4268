using System.Net;
using Akka.Actor;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// Sends requests from the node's start-up and shutdown code to the actors of one actor system, and delivers the answers on that code's serial queue.
/// </summary>
internal sealed class LifeCycleActorRequestSender(ActorSystem system, SerialQueue queue)
{
    /// <summary>The timeout for opening a port. It is long because the process may wait a long time for a CPU when many nodes start at once.</summary>
    private static readonly TimeSpan ListenTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Sends a request to an actor, and passes the answer to a callback. No answer comes if the actor has stopped.</summary>
    public void Send<TAnswer>(IActorRef actor, object request, Action<TAnswer> answered) =>
        actor.Tell(request, new CallbackActorRef(system, answer => queue.Post(() => answered((TAnswer)answer))));

    /// <summary>Asks an actor to open its port.</summary>
    /// <param name="actor">The actor that is to open its port.</param>
    /// <param name="section">The configuration path of the port's settings, for the error message.</param>
    /// <param name="listening">Receives the address at which the actor listens.</param>
    /// <param name="failed">Called if the port cannot be opened, or if <paramref name="listening"/> throws.</param>
    public void OpenPort(IActorRef actor, string section, Action<IPEndPoint?> listening, Action<Exception> failed)
    {
        var timer = queue.PostAfter(
            ListenTimeout, () => failed(new TimeoutException($"{section}: the port was not opened within {ListenTimeout.TotalMinutes:0} minutes")));
        Send<object>(actor, OpenPortsRequest.Instance, answer =>
        {
            timer.Dispose();
            if (answer is Status.Failure failure)
            {
                failed(PortBindErrors.NameSetting(failure.Cause, section));
                return;
            }

            try
            {
                listening(((PortsOpened)answer).EndPoint);
            }
            catch (Exception e)
            {
                failed(e);
            }
        });
    }
}
