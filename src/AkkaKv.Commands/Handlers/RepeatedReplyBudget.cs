using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers;

/// <summary>
/// Limits a reply that has one item for each argument. A request can name a large value many times, and these repetitions must fit into the memory for queries.
/// </summary>
/// <remarks>The first copy of a value is free, so that everything that is stored can be read. Short replies and short items are not examined.</remarks>
internal struct RepeatedReplyBudget(CommandContext context)
{
    private const long FreeItemBytes = 256;

    private readonly long _replyStart = context.Reply.Output.Length;
    private readonly long _earlierBytes = context.Session.AddedReplyBytes;
    private long _itemStart = context.Reply.Output.Length;
    private HashSet<byte[]>? _names;
    private long _bytesLeft;

    /// <summary>Counts the item that has just been written. If there is no room for it, replaces the whole reply with an error and returns false.</summary>
    public bool TryCharge(ReadOnlySpan<byte> name)
    {
        long itemBytes = context.Reply.Output.Length - _itemStart;
        _itemStart += itemBytes;
        if (itemBytes <= FreeItemBytes || _itemStart - _replyStart <= AddedReplies.OrdinaryBytes(context.IsInTransaction))
        {
            return true;
        }

        if (_names is null)
        {
            context.Queries.UpdateLimits(context);
            _bytesLeft = context.Queries.Memory.FreeBytes - _earlierBytes;
            _names = new HashSet<byte[]>(ByteKeyComparer.Instance);
        }

        if (_names.Add(name.ToArray()))
        {
            return true;
        }

        _bytesLeft -= itemBytes;
        if (_bytesLeft >= 0)
        {
            context.AddedReplies.Add(context.Session, itemBytes);
            return true;
        }

        context.Session.AddedReplyBytes = _earlierBytes;
        context.Reply.Output.Truncate(_replyStart);
        context.Reply.Error("OOM the repeated values need more memory than queries may use; name each only once"u8);
        return false;
    }
}
