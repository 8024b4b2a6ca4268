using AkkaKv.Keyspace;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RDB loading, with the input whole and split in two. Loaded data must be fully readable, and survive saving and loading again. Checksums are not
/// verified, or almost every input would be rejected early.
/// </summary>
/// <param name="name">The target's name.</param>
/// <param name="generate">Generates files in a format that AkkaKv does not write; null for its own files.</param>
internal sealed class RdbFuzzTarget(string name = RdbFuzzTarget.TargetName, Func<Random, byte[]>? generate = null) : IFuzzTarget
{
    public const string TargetName = "rdb";

    /// <summary>A few bytes of a compressed bitmap can stand for a string of the greatest length, which would slow the fuzzer down.</summary>
    private readonly RdbLimits _limits = generate is null ? new(VerifyChecksum: false) : new(StringLengthMax: 1 << 20, VerifyChecksum: false);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["REDIS0010", "REDIS0009", "\xFA", "\xFB", "\xFC", "\xFD", "\xFE", "\xFF", "\xF5", "\xF7", "\x80\xFF\xFF\xFF\xFF",
        "\x81\0\0\0\0\xFF\xFF\xFF\xFF", "\xC3\x05\x05"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        if (generate is not null)
        {
            return generate(random);
        }

        using KeyValueStore store = FuzzSeedStores.Store(random);
        return FuzzSeedStores.Rdb(store);
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string? whole = Load(input, input.Length, out byte[]? again);
        string? parts = Load(input, input.Length / 3, out _);
        if (whole != parts)
        {
            throw new FuzzFindingException($"whole it is {whole ?? "refused"}, in two parts {parts ?? "refused"}");
        }

        if (again is null)
        {
            return;
        }

        string? second = Load(again, again.Length, out _);
        if (second != whole)
        {
            throw new FuzzFindingException($"loaded it is {whole}, written and loaded again {second ?? "refused"}");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    /// <summary>Loads an RDB and returns the data's digest, or null if it is refused. Also writes the loaded data out as a new RDB.</summary>
    private string? Load(byte[] input, int split, out byte[]? again)
    {
        again = null;
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        try
        {
            var reader = new RdbReader(new RdbKeyspaceLoader(store), _limits);
            int used = reader.Feed(input.AsSpan(0, split));
            if (used == split)
            {
                reader.Feed(input.AsSpan(split));
            }

            reader.Complete();
        }
        catch (Exception e) when (e is RdbFormatException or RdbRefusedException)
        {
            return null;
        }
        again = FuzzSeedStores.Rdb(store);
        return DataDigest.Of(store);
    }
}
