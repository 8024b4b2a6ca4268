using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>Enumerates the fields of a hash that does not change meanwhile: in stored order if it is compact, otherwise in unspecified order.</summary>
public ref struct HashEnumerator
{
    private readonly ReadOnlySpan<byte> _pack;
    private readonly bool _hasExpiries;
    private readonly long _nowMs;
    private TableEnumerator _elements;
    private int _field;
    private int _value;
    private int _next;

    /// <param name="pack">A listpack of fields and values, and of expiries if <paramref name="hasExpiries"/>.</param>
    /// <param name="from">The listpack offset of the first field to enumerate, or of the listpack's end.</param>
    /// <param name="hasExpiries">Whether each field's value in the listpack is followed by the field's expiry time.</param>
    internal HashEnumerator(ReadOnlySpan<byte> pack, int from, bool hasExpiries)
    {
        _pack = pack;
        _next = from;
        _hasExpiries = hasExpiries;
    }

    /// <param name="elements">The enumerator over the table of a large hash's fields.</param>
    /// <param name="nowMs">The time, in Unix milliseconds, by which expired fields are skipped.</param>
    internal HashEnumerator(TableEnumerator elements, long nowMs)
    {
        _elements = elements;
        _nowMs = nowMs;
    }

    /// <summary>The field at the enumerator's position.</summary>
    public readonly HashField Current
    {
        get
        {
            if (_pack.IsEmpty)
            {
                return new HashField(_elements.Current);
            }

            var expireAtMs = _hasExpiries ? ExpiringListpack.ExpiryOf(_pack, _field) : Database.NoExpiry;
            return new HashField(Listpack.Get(_pack, _field), Listpack.Get(_pack, _value), expireAtMs);
        }
    }

    /// <summary>Advances to the next hash field; false at the end.</summary>
    public bool MoveNext()
    {
        if (_pack.IsEmpty)
        {
            return MoveToNextElement();
        }

        if (_next == Listpack.TotalBytes(_pack) - 1)
        {
            return false;
        }

        _field = _next;
        _value = Listpack.OffsetAfter(_pack, _field);
        _next = Listpack.OffsetAfter(_pack, _value);
        if (_hasExpiries)
        {
            _next = Listpack.OffsetAfter(_pack, _next);
        }

        return true;
    }

    private bool MoveToNextElement()
    {
        while (_elements.MoveNext())
        {
            var element = _elements.Current;
            if (!element.HasExpiry || _nowMs <= element.ExpireAtMs)
            {
                return true;
            }
        }

        return false;
    }
}
