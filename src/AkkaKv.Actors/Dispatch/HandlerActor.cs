using Akka.Actor;
using AkkaKv.Actors.Composition;

namespace AkkaKv.Actors.Dispatch;

/// <summary>
/// An actor that names a handler for each type of message, as Akka's <see cref="ReceiveActor"/> does. That one compiles its handlers into code at run time, which took a
/// twelfth of the time in which a node starts; here they are called as they are.
/// </summary>
public abstract class HandlerActor : UntypedActor
{
    private readonly List<(Type Type, Action<object> Handle)> _handlers = [];
    private readonly Dictionary<Type, Action<object>> _handlerByType = [];

    /// <summary>From now on messages of a type are handled so, unless a handler that was named before takes them.</summary>
    protected void Receive<T>(Action<T> handler) => _handlers.Add((typeof(T), message => handler((T)message)));

    /// <summary>Whether the actor goes on with its state after a handler has thrown. Otherwise Akka restarts it, which closes its ports and connections.</summary>
    private protected virtual bool OutlivesDefects => false;

    /// <summary>Called after a defect that the actor has outlived.</summary>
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
        catch (Exception defect) when (OutlivesDefects)
        {
            Context.GetActorLog().AsLog().Error(defect, "A defect inside the server, at {0}; the node goes on", message.GetType().Name);
            Recover();
        }
    }

    private void Dispatch(object message)
    {
        var type = message.GetType();
        if ((_handlerByType.GetValueOrDefault(type) ?? FindHandler(type)) is { } handle)
            handle(message);
        else
            Unhandled(message);
    }

    private Action<object>? FindHandler(Type type) => _handlers.Find(handler => handler.Type.IsAssignableFrom(type)).Handle is { } found ? _handlerByType[type] = found : null;
}
