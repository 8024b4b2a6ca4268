namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Connections from other nodes that have not authenticated yet. At the limit, a new connection evicts the oldest, so silent connections cannot lock out a real
/// node, whose handshake takes milliseconds.
/// </summary>
/// <param name="countMax">The maximum number of pending handshakes.</param>
internal sealed class PendingHandshakes(int countMax)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Stream> _streams = [];

    /// <summary>Registers a new handshake. Pass the result to <see cref="Remove"/>.</summary>
    public LinkedListNode<Stream> Add(Stream stream)
    {
        Stream? oldest = null;
        LinkedListNode<Stream> node;
        lock (_gate)
        {
            if (_streams.Count >= countMax)
            {
                oldest = _streams.First!.Value;
                _streams.RemoveFirst();
            }
            node = _streams.AddLast(stream);
        }
        oldest?.Dispose();
        return node;
    }

    /// <summary>Removes a handshake that has succeeded or failed.</summary>
    public void Remove(LinkedListNode<Stream> node)
    {
        lock (_gate)
        {
            if (node.List is not null)
            {
                _streams.Remove(node);
            }
        }
    }
}
