using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Backup.Copying;

/// <summary>Reads the elements of a listpack that the RDB reader has checked.</summary>
internal ref struct ListpackElementReader(ReadOnlySpan<byte> listpack)
{
    private readonly ReadOnlySpan<byte> _listpack = listpack;
    private int _at = Listpack.First(listpack);

    public readonly bool HasMore => _at >= 0;

    public CollectionElement Next()
    {
        var element = Listpack.Get(_listpack, _at);
        _at = Listpack.Next(_listpack, _at);
        return element;
    }

    public long NextInteger() => Next().TryGetInteger(out var integer) ? integer : 0;

    public void Skip(long count)
    {
        for (; count > 0; count--)
        {
            _at = Listpack.Next(_listpack, _at);
        }
    }
}
