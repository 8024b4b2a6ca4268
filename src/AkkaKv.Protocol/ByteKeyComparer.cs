using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Protocol;

/// <summary>Compares byte arrays by content, and lets dictionaries be searched by span without making an array first.</summary>
public sealed class ByteKeyComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    /// <summary>The only instance that is needed.</summary>
    public static readonly ByteKeyComparer Instance = new();

    /// <inheritdoc/>
    public bool Equals(byte[]? x, byte[]? y) => x is null ? y is null : y is not null && x.AsSpan().SequenceEqual(y);

    /// <inheritdoc/>
    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

    /// <inheritdoc/>
    public int GetHashCode([DisallowNull] byte[] key) => GetHashCode(key.AsSpan());

    /// <inheritdoc/>
    /// <remarks>.NET's HashCode has a random seed in each process, so clients cannot choose names whose hashes collide.</remarks>
    public int GetHashCode(ReadOnlySpan<byte> key)
    {
        var hash = default(HashCode);
        hash.AddBytes(key);
        return hash.ToHashCode();
    }

    /// <inheritdoc/>
    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
