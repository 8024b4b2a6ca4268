namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>The actions that the append-only file's writer has yet to perform, oldest first. Safe from any thread.</summary>
internal sealed class AofWriterActionQueue
{
    private readonly Lock _gate = new();
    private readonly Queue<AofWriterAction> _actions = [];

    /// <summary>The oldest pending action of the append-only file's writer, or null.</summary>
    public AofWriterAction? First
    {
        get
        {
            lock (_gate)
            {
                return _actions.TryPeek(out var order) ? order : null;
            }
        }
    }

    /// <summary>Queues an action for the append-only file's writer.</summary>
    public void Add(AofWriterAction order)
    {
        lock (_gate)
        {
            _actions.Enqueue(order);
        }
    }

    /// <summary>Removes the oldest pending action, <see cref="First"/>.</summary>
    public void RemoveFirst()
    {
        lock (_gate)
        {
            _actions.Dequeue();
        }
    }
}
