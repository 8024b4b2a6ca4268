using System.Buffers.Binary;
using System.Security.Cryptography;

namespace AkkaKv.Replication;

/// <summary>
/// A fingerprint that lets a replica and its master compare their hash table seeds without revealing them. SCAN cursors are valid only for one seed, so a
/// replica with a different seed gets a full resynchronisation, which carries the seed, even if its data is up to date.
/// </summary>
public static class HashSeedFingerprint
{
    private const int Length = 8;

    /// <summary>Returns a one-way fingerprint of a hash table seed.</summary>
    public static string Of(ulong seed)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, seed);
        return Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, Length));
    }
}
