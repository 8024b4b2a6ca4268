using System.Buffers.Binary;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence;

/// <summary>
/// The digest that DEBUG DIGEST shows, identical to Redis's (debug.c). It is equal for equal data, whatever the order of keys and members and whatever their
/// encoding. It serves to compare servers and is no security measure.
/// </summary>
public struct DataDigest
{
    private ValueDigest _digest;

    /// <summary>
    /// Computes the DEBUG DIGEST of all databases; forty zeros if they are empty. With <paramref name="shortestScores"/>, sorted set scores are formatted so
    /// that the digest matches Redis 7.2 and later.
    /// </summary>
    public static string Of(KeyValueStore store, bool shortestScores = false)
    {
        var all = default(DataDigest);
        Span<byte> number = stackalloc byte[sizeof(uint)];
        for (var index = 0; index < store.DatabaseCount; index++)
        {
            if (store[index].Count == 0)
            {
                continue;
            }

            BinaryPrimitives.WriteUInt32BigEndian(number, (uint)index);
            all._digest.Mix(number);
            for (var keys = store[index].Contents.Entries; keys.MoveNext();)
            {
                all.AddKey(new KeyValueEntry(keys.Current), shortestScores);
            }
        }

        return all.ToString();
    }

    /// <summary>The digest of one value with its expiry (DEBUG DIGEST-VALUE); forty zeros for a key that is not there.</summary>
    public static string OfValue(KeyValueEntry entry, bool shortestScores = false)
    {
        var value = default(DataDigest);
        if (entry.Exists)
        {
            value.AddValue(entry, shortestScores);
        }

        return value.ToString();
    }

    /// <inheritdoc/>
    public override readonly string ToString() => Convert.ToHexStringLower(_digest);

    private void AddKey(KeyValueEntry entry, bool shortestScores)
    {
        var key = default(DataDigest);
        key._digest.Mix(entry.Key);
        key.AddValue(entry, shortestScores);
        _digest.Xor(key._digest);
    }

    private void AddValue(KeyValueEntry entry, bool shortestScores)
    {
        var type = ValueTypeRegistry.Of(entry.Type);
        Span<byte> number = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(number, type.RedisObjectType);
        _digest.Mix(number);
        if (shortestScores && entry.Type == DataType.ZSet)
        {
            SortedSetTypeOperations.Digest(entry, ref _digest, ShortestDoubleFormatter.FormatDigits);
        }
        else
        {
            type.Digest(entry, ref _digest);
        }

        if (entry.ExpireAtMs != Database.NoExpiry)
        {
            _digest.Xor("!!expire!!"u8);
        }
    }
}
