using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>An entry of a stream, viewed without copying; valid until the stream's entries change. Enumerating it yields its fields.</summary>
public readonly ref struct StreamEntry
{
    private readonly StreamNode _node;
    private readonly StreamNodeEntry _entry;

    internal StreamEntry(StreamNode node, StreamNodeEntry entry)
    {
        _node = node;
        _entry = entry;
    }

    /// <summary>The id of the stream entry.</summary>
    public StreamId Id => _entry.Id;

    /// <summary>The number of fields of the stream entry.</summary>
    public int FieldCount => _entry.FieldCount;

    /// <summary>Enumerates the stream entry's fields in order.</summary>
    public StreamFieldEnumerator GetEnumerator() => new(_node, _entry);

    /// <summary>Enumerates the fields of a stream entry.</summary>
    public ref struct StreamFieldEnumerator
    {
        private readonly ReadOnlySpan<byte> _pack;
        private readonly bool _hasMasterFields;
        private int _nextField;
        private int _nextValue;
        private int _field;
        private int _value;
        private int _left;

        internal StreamFieldEnumerator(StreamNode node, StreamNodeEntry entry)
        {
            _pack = node.Pack;
            _hasMasterFields = entry.HasMasterFields;
            _left = entry.FieldCount;
            _nextField = _hasMasterFields ? node.FieldsAt : entry.BodyAt;
            _nextValue = entry.BodyAt;
        }

        /// <summary>The field at the enumerator's position.</summary>
        public readonly StreamField Current => new(Listpack.Get(_pack, _field), Listpack.Get(_pack, _value));

        /// <summary>Advances to the stream entry's next field; false at the end.</summary>
        public bool MoveNext()
        {
            if (_left-- == 0)
            {
                return false;
            }

            _field = _nextField;
            _value = _hasMasterFields ? _nextValue : Listpack.OffsetAfter(_pack, _field);
            _nextValue = Listpack.OffsetAfter(_pack, _value);
            _nextField = _hasMasterFields ? Listpack.OffsetAfter(_pack, _field) : _nextValue;
            return true;
        }
    }
}

/// <summary>One field of a stream entry: its name and value.</summary>
public readonly ref struct StreamField
{
    internal StreamField(CollectionElement name, CollectionElement value)
    {
        Name = name;
        Value = value;
    }

    /// <summary>The name of the stream entry's field.</summary>
    public CollectionElement Name { get; }

    /// <summary>The field's value.</summary>
    public CollectionElement Value { get; }
}
