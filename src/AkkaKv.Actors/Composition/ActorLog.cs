using Akka.Actor;
using Akka.Event;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// An actor's log. It reads the event stream's current level, so <c>CONFIG SET loglevel</c> applies at once; Akka's own adapters keep the level at which they
/// were created.
/// </summary>
internal sealed class ActorLog(LoggingBus bus, string source, Type type) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    /// <inheritdoc/>
    public override bool IsDebugEnabled => bus.LogLevel <= LogLevel.DebugLevel;

    /// <inheritdoc/>
    public override bool IsInfoEnabled => bus.LogLevel <= LogLevel.InfoLevel;

    /// <inheritdoc/>
    public override bool IsWarningEnabled => bus.LogLevel <= LogLevel.WarningLevel;

    /// <inheritdoc/>
    public override bool IsErrorEnabled => bus.LogLevel <= LogLevel.ErrorLevel;

    /// <inheritdoc/>
    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => bus.Publish(logLevel switch
    {
        LogLevel.DebugLevel => new Debug(cause, source, type, message),
        LogLevel.InfoLevel => new Info(cause, source, type, message),
        LogLevel.WarningLevel => new Warning(cause, source, type, message),
        _ => new Error(cause, source, type, message),
    });
}

/// <summary>Makes an <see cref="ActorLog"/>.</summary>
internal static class ActorLogExtensions
{
    /// <summary>Creates a log for the actor that owns this actor context.</summary>
    public static ILoggingAdapter GetActorLog(this IActorContext context) =>
        new ActorLog(context.System.EventStream, context.Self.ToString()!, context.Props.Type);
}
