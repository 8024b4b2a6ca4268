using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>Enumerates the pieces that a list is stored in: runs of listpack entries, without header or terminator.</summary>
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

    /// <summary>The encoded listpack entries of the current run of list elements.</summary>
    public readonly ReadOnlySpan<byte> Entries => _pack.IsEmpty ? _node.Entries : _pack[Listpack.HeadSize..^1];

    /// <summary>The number of list elements in the current run of listpack entries.</summary>
    public readonly int Count => _pack.IsEmpty ? _node.Count : Listpack.Count(_pack);

    /// <summary>Advances to the list's next run of listpack entries; false at the end.</summary>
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
