namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Supplies the fields and values of a stream entry that is being added.</summary>
public interface IStreamEntryFieldSource
{
    /// <summary>The number of fields of the new stream entry.</summary>
    int Count { get; }

    /// <summary>The name of the new stream entry's field at an index.</summary>
    ReadOnlySpan<byte> Field(int index);

    /// <summary>The value of the new stream entry's field at an index.</summary>
    ReadOnlySpan<byte> Value(int index);
}
