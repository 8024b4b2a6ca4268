namespace AkkaKv.Replication;

/// <summary>
/// Finds the end of an RDB in the bytes received from a master: after a given length, or at a forty-character delimiter. Bytes that may be the beginning of the
/// delimiter are held back until it is clear that they are not.
/// </summary>
public sealed class SnapshotEndDetector
{
    /// <summary>The length of the delimiter that ends a streamed RDB, in characters.</summary>
    public const int MarkLength = 40;

    private readonly byte[]? _mark;
    private readonly byte[] _held = new byte[MarkLength];
    private int _heldLength;
    private long _left;

    private SnapshotEndDetector(long length, byte[]? mark) => (_left, _mark) = (length, mark);

    /// <summary>Bytes of the RDB seen so far.</summary>
    public long Read { get; private set; }

    /// <summary>The RDB's total length in bytes, or null if it is not known.</summary>
    public long? Length { get; private init; }

    /// <summary>Whether the end of the RDB has been received.</summary>
    public bool IsComplete { get; private set; }

    public static SnapshotEndDetector OfLength(long length) => new(length, null) { Length = length, IsComplete = length == 0 };

    public static SnapshotEndDetector UntilMark(ReadOnlySpan<byte> mark) => new(0, mark.ToArray());

    /// <summary>
    /// Consumes received bytes and emits those that belong to the RDB. Returns how many bytes were consumed: all, unless the RDB ends among them.
    /// </summary>
    public int Take(ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox) =>
        _mark is null ? TakeCounted(bytes, outbox) : TakeUntil(_mark, bytes, outbox);

    private int TakeCounted(ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        var taken = (int)Math.Min(_left, bytes.Length);
        Emit(bytes[..taken], outbox);
        _left -= taken;
        IsComplete = _left == 0;
        return taken;
    }

    private int TakeUntil(byte[] mark, ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        var heldBefore = _heldLength;
        if (heldBefore > 0)
        {
            // Rare case: the previously received bytes ended with a prefix of the RDB's end marker, so join that prefix with the new bytes and search the
            // result.
            byte[] joined = [.. _held.AsSpan(0, heldBefore), .. bytes.Span];
            bytes = joined;
            _heldLength = 0;
        }

        var at = bytes.Span.IndexOf(mark);
        if (at >= 0)
        {
            Emit(bytes[..at], outbox);
            IsComplete = true;
            return at + MarkLength - heldBefore;
        }

        var kept = Math.Min(MarkLength - 1, bytes.Length);
        while (kept > 0 && !bytes.Span.EndsWith(mark.AsSpan(0, kept)))
        {
            kept--;
        }

        bytes.Span[(bytes.Length - kept)..].CopyTo(_held);
        _heldLength = kept;
        Emit(bytes[..^kept], outbox);
        return bytes.Length - heldBefore;
    }

    private void Emit(ReadOnlyMemory<byte> bytes, List<UpstreamLinkEffect> outbox)
    {
        if (bytes.Length == 0)
        {
            return;
        }

        Read += bytes.Length;
        outbox.Add(new UpstreamLinkEffect.LoadSnapshotBytes(bytes));
    }
}
