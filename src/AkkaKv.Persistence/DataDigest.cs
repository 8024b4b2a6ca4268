using System.Buffers.Binary;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence;

/// <summary>
/// The digest of data that DEBUG DIGEST shows, bit by bit that of Redis (debug.c): equal for equal data, whatever the order of keys and members and however
/// they are kept in memory. For comparing servers; it protects from nothing.
/// </summary>
public struct DataDigest
{
    private ValueDigest _digest;

    /// <summary>The digest of all databases; forty zeros if they are empty.</summary>
    public static string Of(Store store)
    {
        var all = default(DataDigest);
        Span<byte> number = stackalloc byte[sizeof(uint)];
        for (var index = 0; index < store.DatabaseCount; index++)
        {
            if (store[index].Count == 0)
                continue;
            BinaryPrimitives.WriteUInt32BigEndian(number, (uint)index);
            all._digest.Mix(number);
            for (var keys = store[index].Contents.Entries; keys.MoveNext();)
                all.AddKey(new Entry(keys.Current));
        }

        return all.ToString();
    }

    /// <summary>The digest of one value with its expiry (DEBUG DIGEST-VALUE); forty zeros for a key that is not there.</summary>
    public static string OfValue(Entry entry)
    {
        var value = default(DataDigest);
        if (entry.Exists)
            value.AddValue(entry);
        return value.ToString();
    }

    /// <inheritdoc/>
    public override readonly string ToString() => Convert.ToHexStringLower(_digest);

    private void AddKey(Entry entry)
    {
        var key = default(DataDigest);
        key._digest.Mix(entry.Key);
        key.AddValue(entry);
        _digest.Xor(key._digest);
    }

    private void AddValue(Entry entry)
    {
        var type = ValueTypes.Of(entry.Type);
        Span<byte> number = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(number, type.RedisNumber);
        _digest.Mix(number);
        type.Digest(entry, ref _digest);
        if (entry.ExpireAtMs != Database.NoExpiry)
            _digest.Xor("!!expire!!"u8);
    }
}
