using Akka.Actor;
using Akka.Event;

namespace AkkaKv.Actors.Composition;

/// <summary><c>/user/log-level</c>: passes the level of <c>CONFIG SET loglevel</c> on to the node's other actor system.</summary>
/// <param name="changed">Sets the log level in the node's other actor system.</param>
internal sealed class LogLevelActor(Action<LogLevel> changed) : UntypedActor
{
    /// <summary>The Akka props that create a <see cref="LogLevelActor"/>.</summary>
    public static Props Props(Action<LogLevel> changed) => Akka.Actor.Props.Create(() => new LogLevelActor(changed));

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        if (message is LogLevel level)
        {
            changed(level);
        }
    }
}
