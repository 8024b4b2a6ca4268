using Akka.Actor;
using Akka.Event;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// Adapts Akka's actors, logs and actor systems to the interfaces used by the cores (the classes that hold a node's logic and do not depend on Akka).
/// </summary>
internal static class AkkaInterfaceAdapters
{
    /// <summary>The clock, disk and network of an actor system: the machine given to <see cref="RunOn"/>, or else the real machine.</summary>
    public static MachineServices GetMachine(this ActorSystem system) =>
        system.TryGetExtension<MachineServicesExtension>(out var extension) ? extension.Machine : MachineServices.Real;

    /// <inheritdoc cref="GetMachine(ActorSystem)"/>
    public static MachineServices GetMachine(this IActorContext context) => context.System.GetMachine();

    /// <summary>
    /// Gives a new actor system its machine services, such as the clock and the disk. Call it before starting any AkkaKv actor in the system.
    /// </summary>
    public static void RunOn(this ActorSystem system, MachineServices machine, INodeControl? node = null) =>
        system.RegisterExtension(new MachineServicesExtensionId(machine, node));

    /// <summary>Ends the node that was given to <see cref="RunOn"/>, without saving.</summary>
    public static void AbortNode(this IActorContext context, BrokenInvariantException defect)
    {
        if (context.System.TryGetExtension<MachineServicesExtension>(out var extension))
        {
            extension.Node?.Abort(defect);
        }
    }

    /// <inheritdoc cref="INodeControl.RestartDataNode"/>
    public static void RestartDataNode(this IActorContext context) => context.System.GetExtension<MachineServicesExtension>()?.Node?.RestartDataNode();

    /// <inheritdoc cref="INodeControl.RunCopy"/>
    public static void RunCopy(this IActorContext context, int copy) => context.System.GetExtension<MachineServicesExtension>()?.Node?.RunCopy(copy);

    /// <summary>Wraps an actor as a mailbox that forwards all messages to the actor.</summary>
    /// <param name="actor">The actor that receives the mailbox's messages.</param>
    /// <param name="sender">The actor named as the sender of the mailbox's messages; null for no sender.</param>
    public static IMailbox AsMailbox(this ICanTell actor, IActorRef? sender = null) => new ActorMailbox(actor, sender);

    /// <summary>Wraps an Akka log for code that does not depend on Akka.</summary>
    public static ILog AsLog(this ILoggingAdapter log) => new AkkaLogAdapter(log);

    private sealed record MachineServicesExtension(MachineServices Machine, INodeControl? Node) : IExtension;

    private sealed class MachineServicesExtensionId(MachineServices machine, INodeControl? node) : ExtensionIdProvider<MachineServicesExtension>
    {
        public override MachineServicesExtension CreateExtension(ExtendedActorSystem system) => new(machine, node);
    }

    private sealed class ActorMailbox(ICanTell actor, IActorRef? sender) : IMailbox
    {
        public void Post(object message) => actor.Tell(message, sender);
    }

    private sealed class AkkaLogAdapter(ILoggingAdapter log) : ILog
    {
        public void Debug(string format, params object?[] arguments) => Write(LogLevel.DebugLevel, null, format, arguments);

        public void Info(string format, params object?[] arguments) => Write(LogLevel.InfoLevel, null, format, arguments);

        public void Warning(string format, params object?[] arguments) => Write(LogLevel.WarningLevel, null, format, arguments);

        public void Error(string format, params object?[] arguments) => Write(LogLevel.ErrorLevel, null, format, arguments);

        public void Error(Exception cause, string format, params object?[] arguments) => Write(LogLevel.ErrorLevel, cause, format, arguments);

        private void Write(LogLevel level, Exception? cause, string format, object?[] arguments)
        {
            if (log.IsEnabled(level))
            {
                log.Log(level, cause, arguments.Length == 0 ? format : string.Format(System.Globalization.CultureInfo.InvariantCulture, format, arguments));
            }
        }
    }
}
