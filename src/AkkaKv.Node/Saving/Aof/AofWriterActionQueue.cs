namespace AkkaKv.Node.Saving.Aof;

/// <summary>The orders that the writer has yet to perform, oldest first. Safe from any thread.</summary>
internal sealed class AofWriterActionQueue
{
    private readonly Lock _gate = new();
    private readonly Queue<AofWriterAction> _orders = [];

    /// <summary>The oldest order, or null.</summary>
    public AofWriterAction? First
    {
        get
        {
            lock (_gate)
            {
                return _orders.TryPeek(out var order) ? order : null;
            }
        }
    }

    /// <summary>Adds an order at the end of the queue.</summary>
    public void Add(AofWriterAction order)
    {
        lock (_gate)
        {
            _orders.Enqueue(order);
        }
    }

    /// <summary>Removes <see cref="First"/>.</summary>
    public void RemoveFirst()
    {
        lock (_gate)
        {
            _orders.Dequeue();
        }
    }
}
