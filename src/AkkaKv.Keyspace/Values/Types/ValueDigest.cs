using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace AkkaKv.Keyspace.Values.Types;

/// <summary>Twenty bytes that SHA-1 hashes are mixed into, as in Redis's DEBUG DIGEST.</summary>
[InlineArray(Size)]
internal struct ValueDigest
{
    private const int Size = 20;

    /// <summary>One SHA-1 hasher per thread, because creating a hasher takes longer than hashing an element.</summary>
    [ThreadStatic]
    private static IncrementalHash? _sha1;

    private byte _first;

    /// <summary>Adds data to the digest, independent of order.</summary>
    public void Xor(ReadOnlySpan<byte> data)
    {
        Span<byte> hash = stackalloc byte[Size];
        Hash(data, hash);
        for (var index = 0; index < Size; index++)
        {
            this[index] ^= hash[index];
        }
    }

    /// <summary>Mixes data into the digest in such a way that the result depends on the order of the calls.</summary>
    public void Mix(ReadOnlySpan<byte> data)
    {
        Xor(data);
        Span<byte> hash = stackalloc byte[Size];
        Hash(this, hash);
        hash.CopyTo(this);
    }

    private static void Hash(ReadOnlySpan<byte> data, Span<byte> hash)
    {
        var sha1 = _sha1 ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA1);
        sha1.AppendData(data);
        sha1.GetHashAndReset(hash);
    }
}
