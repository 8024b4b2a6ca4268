using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// Enumerates the chunks in which a list is stored. Each chunk is a sequence of listpack entries, without the listpack's header or terminator.
/// </summary>
public ref struct ListpackRunEnumerator
{
    private readonly ReadOnlySpan<byte> _pack;
    private ListNode _node;
    private ListNode _next;
    private bool _isDone;

    internal ListpackRunEnumerator(ReadOnlySpan<byte> pack)
    {
        _pack = pack;
    }

    internal ListpackRunEnumerator(ListNode first)
    {
        _next = first;
    }

    /// <summary>The encoded listpack entries of the current chunk of the list.</summary>
    public readonly ReadOnlySpan<byte> Entries => _pack.IsEmpty ? _node.Entries : _pack[Listpack.HeadSize..^1];

    /// <summary>The number of elements in the current chunk of the list.</summary>
    public readonly int Count => _pack.IsEmpty ? _node.Count : Listpack.Count(_pack);

    /// <summary>Advances to the next chunk in which the list is stored; false at the end.</summary>
    public bool MoveNext()
    {
        if (!_pack.IsEmpty)
        {
            (var wasDone, _isDone) = (_isDone, true);
            return !wasDone;
        }

        _node = _next;
        if (_node.IsNull)
        {
            return false;
        }

        _next = _node.Next;
        return true;
    }
}
