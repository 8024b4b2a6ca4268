using System.Runtime.CompilerServices;

namespace AkkaKv.Keyspace.Undo;

/// <summary>What an <see cref="UndoRecord"/> describes.</summary>
internal enum UndoRecordKind : byte
{
    /// <summary>Names a key, for the records that follow.</summary>
    Key,
    Added,

    /// <summary>The key's former entry, or a copy of it.</summary>
    Value,
    Expiry,

    /// <summary>The key has got the value of another, by RENAME or MOVE.</summary>
    Moved,

    /// <summary>A part of a large value, which only its type can read.</summary>
    Part,
}

/// <summary>One record of an <see cref="UndoLog"/>, in one block of memory: a header, a fixed state, a name and further bytes.</summary>
internal readonly unsafe struct UndoRecord
{
    private readonly Header* _header;

    private UndoRecord(Header* header) => _header = header;

    public bool Exists => _header != null;

    public nint Address => (nint)_header;

    public UndoRecordKind Kind => _header->Kind;

    /// <summary>Tells the records of one type's parts from each other.</summary>
    public byte Operation => _header->Operation;

    public UndoRecord Previous => new(_header->Previous);

    /// <summary>The record that names the key.</summary>
    public UndoRecord Key => new(_header->Key);

    public Span<byte> Name => new((byte*)(_header + 1) + _header->StateLength, _header->NameLength);

    public Span<byte> Bytes => new((byte*)(_header + 1) + _header->StateLength + _header->NameLength, _header->BytesLength);

    /// <summary>Allocates a record. The caller fills its <see cref="Bytes"/>.</summary>
    public static UndoRecord Create<T>(UndoRecordStack stack, UndoRecordKind kind, byte operation, in T state, ReadOnlySpan<byte> name, int bytesLength)
        where T : unmanaged
    {
        var header = (Header*)stack.Push((long)sizeof(Header) + sizeof(T) + name.Length + bytesLength, out var sizeClass);
        *header = new Header
        {
            StateLength = sizeof(T),
            NameLength = name.Length,
            BytesLength = bytesLength,
            Kind = kind,
            Operation = operation,
            SizeClass = sizeClass,
        };
        var record = new UndoRecord(header);
        record.State<T>() = state;
        name.CopyTo(record.Name);
        return record;
    }

    /// <summary>The state, which must be read as the type with which the record was created.</summary>
    public ref T State<T>()
        where T : unmanaged => ref Unsafe.AsRef<T>(_header + 1);

    public void Link(UndoRecord previous, UndoRecord key)
    {
        _header->Previous = previous._header;
        _header->Key = key._header;
    }

    public void Free(UndoRecordStack stack) => stack.Pop((byte*)_header, _header->SizeClass);

    private struct Header
    {
        public Header* Previous;
        public Header* Key;
        public int StateLength;
        public int NameLength;
        public int BytesLength;
        public UndoRecordKind Kind;
        public byte Operation;
        public byte SizeClass;
    }
}
