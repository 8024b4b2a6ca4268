using Akka.Event;
using Akka.Remote;
using AkkaKv.Actors.Cluster;
using AkkaKv.Actors.Dispatch;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace AkkaKv.Actors.Composition;

/// <summary>Carries the actor system's log events to the process's log.</summary>
internal sealed class LogForwarder : LightweightReceiveActor
{
    /// <summary>Creates the log forwarding actor. The caller must subscribe the actor to the log events.</summary>
    /// <param name="loggers">The process's log.</param>
    /// <param name="prefix">Begins each line, so that those of a machine's shard copies can be told apart.</param>
    public LogForwarder(ILoggerFactory loggers, string prefix) => Receive<LogEvent>(e => Forward(loggers, prefix, e));

    private static void Forward(ILoggerFactory loggers, string prefix, LogEvent e)
    {
        if (IsAboutConnections(e) || (IsOfAkkaItself(e) && Context.System.EventStream.LogLevel > Akka.Event.LogLevel.DebugLevel))
        {
            return;
        }

        var level = e switch
        {
            Error => LogLevel.Error,
            Warning => LogLevel.Warning,
            Info => LogLevel.Information,
            _ => LogLevel.Debug,
        };
        var logger = loggers.CreateLogger(e.LogClass.Name);
        if (logger.IsEnabled(level))
        {
            logger.Log(level, e.Cause, "{Message}", prefix + e.Message);
        }
    }

    /// <summary>
    /// Whether a log event is a non-error message from Akka itself, such as a membership decision or shutdown step. These are only useful for debugging,
    /// because AkkaKv's own actors log the outcomes.
    /// </summary>
    private static bool IsOfAkkaItself(LogEvent e) =>
        e is not Error && e.LogClass.Assembly != typeof(LogForwarder).Assembly && e.LogClass.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true;

    /// <summary>
    /// Akka.Remote logs several lines, most with a stack trace, for each attempt to reach a node that is down, several times a second.
    /// <see cref="UnreachableNodeLoggerActor"/> logs the reason once instead. Errors about a message are kept, because nothing else reports them.
    /// </summary>
    private static bool IsAboutConnections(LogEvent e) =>
        (e.LogSource.StartsWith("remoting", StringComparison.Ordinal) || e.LogSource.Contains("/system/endpointManager", StringComparison.Ordinal))
        && (e is not Error || e.Cause?.GetType().Name.StartsWith("Endpoint", StringComparison.Ordinal) == true);
}
