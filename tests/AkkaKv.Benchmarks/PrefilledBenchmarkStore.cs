using System.Buffers.Text;
using AkkaKv.Keyspace;

namespace AkkaKv.Benchmarks;

/// <summary>
/// A store with numbered keys and a precomputed sequence of random key numbers, so that measurements include neither number formatting nor the random
/// generator.
/// </summary>
internal sealed class PrefilledBenchmarkStore : IDisposable
{
    /// <summary>Bytes of a key: "key:" and twelve digits, as redis-benchmark makes them.</summary>
    public const int KeyLength = 16;

    /// <summary>The length of each value in bytes.</summary>
    public const int ValueLength = 64;

    private readonly byte[] _keys;
    private readonly int[] _order;
    private readonly byte[] _value = new byte[ValueLength];
    private int _next;

    public PrefilledBenchmarkStore(int keyCount, Action<MemoryPendingFree>? freesElsewhere = null)
    {
        Store = new KeyValueStore(1, hashSeed: 0x5EED, freesElsewhere);
        _keys = new byte[keyCount * KeyLength];
        _order = new int[1 << 20];
        var random = new Random(1);
        for (var i = 0; i < _order.Length; i++)
        {
            _order[i] = random.Next(keyCount);
        }

        random.NextBytes(_value);
        for (var i = 0; i < keyCount; i++)
        {
            var key = _keys.AsSpan(i * KeyLength, KeyLength);
            "key:"u8.CopyTo(key);
            Utf8Formatter.TryFormat(i, key[4..], out _, new System.Buffers.StandardFormat('D', 12));
        }
    }

    public KeyValueStore Store { get; }

    public Database Database => Store[0];

    public int KeyCount => _keys.Length / KeyLength;

    /// <summary>The value that benchmarks write to every key.</summary>
    public ReadOnlySpan<byte> Value => _value;

    /// <summary>Returns the name of the key with this number.</summary>
    public ReadOnlySpan<byte> Key(int number) => _keys.AsSpan(number * KeyLength, KeyLength);

    /// <summary>The next key of the random sequence.</summary>
    public ReadOnlySpan<byte> NextKey() => Key(_order[_next++ & ((1 << 20) - 1)]);

    /// <summary>Writes every key once.</summary>
    public void Fill(ReadOnlySpan<byte> value)
    {
        for (var i = 0; i < KeyCount; i++)
        {
            Database.SetString(Key(i), value, Database.NoExpiry);
        }
    }

    public void Dispose() => Store.Dispose();
}
