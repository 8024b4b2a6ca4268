namespace AkkaKv.Engine.Storage;

/// <summary>Holds a copy of a key's name while its entry is changed or freed.</summary>
internal sealed class KeyNameBuffer
{
    private const int UsualSize = 256;
    private const int LargestKept = 64 * 1024;

    private byte[] _bytes = new byte[UsualSize];

    /// <summary>Copies a key's name into the buffer. The copy is valid until the next call.</summary>
    public ReadOnlySpan<byte> Hold(ReadOnlySpan<byte> key)
    {
        if (key.Length > LargestKept)
        {
            return key.ToArray();
        }

        if (_bytes.Length < key.Length)
        {
            _bytes = new byte[key.Length];
        }

        key.CopyTo(_bytes);
        return _bytes.AsSpan(0, key.Length);
    }
}
