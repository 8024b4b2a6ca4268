namespace AkkaKv.Commands.Handlers;

/// <summary>
/// Limits a reply that has one item for each argument. A request can name a large value many times, and these repetitions must fit into the memory for queries.
/// </summary>
/// <remarks>The first copy of a value is free, so that everything that is stored can be read. Short replies and short items are not examined.</remarks>
internal struct RepeatedReplyBudget(CommandContext context)
{
    private const long FreeReplyBytes = 1024 * 1024;
    private const long FreeItemBytes = 256;

    private readonly long _replyStart = context.Reply.Output.Length;
    private long _itemStart = context.Reply.Output.Length;
    private HashSet<byte[]>? _names;
    private long _bytesLeft;

    /// <summary>Counts the item that has just been written. If there is no room for it, replaces the whole reply with an error and returns false.</summary>
    public bool TryCharge(ReadOnlySpan<byte> name)
    {
        long itemBytes = context.Reply.Output.Length - _itemStart;
        _itemStart += itemBytes;
        if (itemBytes <= FreeItemBytes || _itemStart - _replyStart <= FreeReplyBytes)
        {
            return true;
        }

        if (_names is null)
        {
            context.Queries.UpdateLimits();
            _bytesLeft = context.Queries.Memory.FreeBytes;
            _names = new HashSet<byte[]>(ByteKeyComparer.Instance);
        }

        _bytesLeft -= _names.Add(name.ToArray()) ? 0 : itemBytes;
        if (_bytesLeft >= 0)
        {
            return true;
        }

        context.Reply.Output.Truncate(_replyStart);
        context.Reply.Error("OOM the repeated values need more memory than queries may use; name each only once"u8);
        return false;
    }
}
