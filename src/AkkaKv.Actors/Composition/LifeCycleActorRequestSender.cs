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

    private static readonly TimeSpan StopPollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>Sends a request to an actor, and passes the answer to a callback. No answer comes if the actor has stopped.</summary>
    public void Send<TAnswer>(IActorRef actor, object request, Action<TAnswer> answered) =>
        actor.Tell(request, new CallbackActorRef(system, answer => queue.Post(() => answered((TAnswer)answer))));

    /// <summary>Stops top-level actors, and calls back when their names can be used again.</summary>
    /// <remarks>This polls, because a watcher may hear of an actor's end before the guardian has released the name.</remarks>
    public void Stop(IEnumerable<IActorRef> actors, Action stopped)
    {
        List<IActorRef> running = [.. actors.Where(actor => !actor.IsNobody())];
        running.ForEach(system.Stop);
        Poll();

        void Poll()
        {
            if (running.TrueForAll(actor => ((ExtendedActorSystem)system).Guardian.GetChild([actor.Path.Name]).IsNobody()))
            {
                stopped();
            }
            else
            {
                queue.PostAfter(StopPollInterval, Poll);
            }
        }
    }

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
