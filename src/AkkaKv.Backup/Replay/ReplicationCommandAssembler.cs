using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>Reassembles whole commands from arbitrarily split pieces of a replication stream.</summary>
internal sealed class ReplicationCommandAssembler
{
    private readonly RequestParser _parser = new() { BulkLengthMax = int.MaxValue };
    private readonly RequestBatch _batch = new();
    private byte[] _bytes = [];
    private int _start;
    private int _end;

    public bool IsInsideCommand => _start < _end;

    /// <summary>Appends bytes of the replication stream and returns the commands that are now complete. The commands are valid until the next call.</summary>
    /// <exception cref="InvalidDataException">The bytes are not RESP.</exception>
    public RequestBatch Parse(ReadOnlySpan<byte> bytes)
    {
        if (_start > 0)
        {
            _bytes.AsSpan(_start.._end).CopyTo(_bytes);
            _end -= _start;
        }

        if (_bytes.Length - _end < bytes.Length)
        {
            Array.Resize(ref _bytes, (int)Math.Min(Array.MaxLength, Math.Max(2L * _bytes.Length, (long)_end + bytes.Length)));
        }

        bytes.CopyTo(_bytes.AsSpan(_end));
        _end += bytes.Length;
        _batch.Clear();
        return _parser.Parse(_bytes, 0, _end, _batch, out _start) == ParseStatus.Error ? throw new InvalidDataException(_parser.ErrorMessage) : _batch;
    }
}
