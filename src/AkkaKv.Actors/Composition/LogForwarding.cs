using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Actors.Composition;

/// <summary>Connects an actor system with the process's log.</summary>
internal static class LogForwarding
{
    /// <summary>Sends the log of an actor system to the process's log from now on.</summary>
    public static void Start(ActorSystem system, ILoggerFactory loggers) =>
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new LogForwarder(loggers)), "log"), typeof(LogEvent));
}
