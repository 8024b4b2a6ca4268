using System.Text;

namespace AkkaKv.Search.Indexes;

/// <summary>
/// Counts the keys that could not be indexed because of one field, and remembers the last of them. Recording a failure allocates nothing, because every write
/// may fail to be indexed.
/// </summary>
internal sealed class IndexingFailures
{
    /// <summary>The maximum stored length of a failure's reason or key; longer texts are truncated.</summary>
    public const int TextLengthMax = 512;

    private readonly byte[] _reason = new byte[TextLengthMax];
    private readonly byte[] _key = new byte[TextLengthMax];
    private int _reasonLength;
    private int _keyLength;
    private long _count;

    public FieldIndexingFailures Statistics =>
        new(_count, Encoding.Latin1.GetString(_reason, 0, _reasonLength), Encoding.Latin1.GetString(_key, 0, _keyLength));

    public void Note(ReadOnlySpan<byte> key, ReadOnlySpan<byte> reason)
    {
        _count++;
        (_keyLength, _reasonLength) = (Math.Min(key.Length, TextLengthMax), Math.Min(reason.Length, TextLengthMax));
        key[.._keyLength].CopyTo(_key);
        reason[.._reasonLength].CopyTo(_reason);
    }
}
