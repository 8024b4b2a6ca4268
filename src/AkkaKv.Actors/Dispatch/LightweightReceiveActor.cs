using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// An actor with a handler for each message type, like Akka's <see cref="ReceiveActor"/>. That class compiles its handlers at run time, which costs a twelfth
/// of a node's start time; this one calls them directly.
/// </summary>
public abstract class LightweightReceiveActor : UntypedActor
{
    private readonly List<(Type Type, Action<object> Handle)> _handlers = [];
    private readonly Dictionary<Type, Action<object>> _handlerByType = [];

    /// <summary>Registers the handler for a message type. If several handlers match, the first one registered wins.</summary>
    protected void Receive<T>(Action<T> handler) => _handlers.Add((typeof(T), message => handler((T)message)));

    /// <summary>
    /// Whether the actor keeps running with its state after a handler has thrown. Otherwise Akka restarts it, which closes its ports and connections.
    /// </summary>
    private protected virtual bool SurvivesExceptions => false;

    /// <summary>
    /// Lets the actor repair its state after a message handler has thrown. Called only if the actor survives exceptions instead of being restarted.
    /// </summary>
    private protected virtual void Recover()
    {
    }

    /// <inheritdoc/>
    protected sealed override void OnReceive(object message)
    {
        try
        {
            Dispatch(message);
        }
        catch (BrokenInvariantException defect)
        {
            // The node takes a moment to stop, and the actor must not act on its state meanwhile.
            Become(_ => { });
            Context.AbortNode(defect);
        }
        catch (Exception defect) when (SurvivesExceptions)
        {
            Context.GetActorLog().AsLog()
                .Error(defect, "An internal error occurred while handling {0}. The node continues. Please report this as a bug", message.GetType().Name);
            Recover();
        }
    }

    private void Dispatch(object message)
    {
        var type = message.GetType();
        if ((_handlerByType.GetValueOrDefault(type) ?? FindHandler(type)) is { } handle)
        {
            handle(message);
        }
        else
        {
            Unhandled(message);
        }
    }

    private Action<object>? FindHandler(Type type) =>
        _handlers.Find(handler => handler.Type.IsAssignableFrom(type)).Handle is { } found ? _handlerByType[type] = found : null;
}
