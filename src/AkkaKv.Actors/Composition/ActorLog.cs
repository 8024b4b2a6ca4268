using Akka.Actor;
using Akka.Event;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// An actor's log. It reads the event stream's current level, so <c>CONFIG SET loglevel</c> applies at once; Akka's own adapters keep the level at which they
/// were created.
/// </summary>
internal sealed class ActorLog(LoggingBus bus, string source, Type type, int copy = 0) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    /// <inheritdoc/>
    public override bool IsDebugEnabled => bus.LogLevel <= LogLevel.DebugLevel;

    /// <inheritdoc/>
    public override bool IsInfoEnabled => bus.LogLevel <= LogLevel.InfoLevel;

    /// <inheritdoc/>
    public override bool IsWarningEnabled => bus.LogLevel <= LogLevel.WarningLevel;

    /// <inheritdoc/>
    public override bool IsErrorEnabled => bus.LogLevel <= LogLevel.ErrorLevel;

    /// <summary>Begins each line of a machine's further shard copy, so that those of the copies can be told apart.</summary>
    public static string PrefixOf(int copy) => copy == 0 ? "" : $"Copy {copy}: ";

    /// <inheritdoc/>
    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null)
    {
        var line = copy == 0 ? message : PrefixOf(copy) + message;
        bus.Publish(logLevel switch
        {
            LogLevel.DebugLevel => new Debug(cause, source, type, line),
            LogLevel.InfoLevel => new Info(cause, source, type, line),
            LogLevel.WarningLevel => new Warning(cause, source, type, line),
            _ => new Error(cause, source, type, line),
        });
    }
}

/// <summary>Makes an <see cref="ActorLog"/>.</summary>
internal static class ActorLogExtensions
{
    /// <summary>Creates a log for the actor that owns this actor context.</summary>
    public static ILoggingAdapter GetActorLog(this IActorContext context) =>
        new ActorLog(context.System.EventStream, context.Self.ToString()!, context.Props.Type, ActorNames.CopyOf(context.Self.Path.Name));
}
