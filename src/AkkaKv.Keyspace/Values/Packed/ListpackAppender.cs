using System.Buffers.Binary;

namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>Adds many elements to the end of a listpack at once. Nothing may be done with the listpack until <see cref="Finish"/>.</summary>
internal ref struct ListpackAppender
{
    private readonly Span<byte> _buffer;
    private int _at;
    private int _added;

    /// <param name="buffer">A buffer that starts with the listpack and has enough free space after it for the new elements.</param>
    public ListpackAppender(Span<byte> buffer)
    {
        _buffer = buffer;
        _at = Listpack.TotalBytes(buffer) - 1;
    }

    /// <summary>Appends an element to the listpack without converting text to an integer.</summary>
    public void Add(CollectionElement element)
    {
        _at += ListpackEntry.Write(_buffer[_at..], element);
        _added++;
    }

    /// <summary>Appends an integer to the listpack.</summary>
    public void Add(long integer) => Add(new CollectionElement(integer));

    /// <summary>Completes the listpack and returns its size.</summary>
    public readonly int Finish()
    {
        _buffer[_at] = ListpackEntry.End;
        BinaryPrimitives.WriteInt32LittleEndian(_buffer, _at + 1);
        Listpack.AddToCount(_buffer, _added);
        return _at + 1;
    }
}
