using AkkaKv.Keyspace;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes RESTORE payloads. Each is refused without side effects, or gives a value that can be used, survives DUMP and RESTORE, and frees all its memory.
/// </summary>
internal sealed class DumpPayloadFuzzTarget : IFuzzTarget
{
    public const string TargetName = "dump";

    private const long LeftMax = 1 << 20;

    private readonly KeyValueStore _store = new(16, hashSeed: 0x5EED);
    private readonly long _emptyMemory;

    public DumpPayloadFuzzTarget() => _emptyMemory = _store.UsedMemory;

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["\x0b\0", "\xff", "\x80\xFF\xFF\xFF\xFF", "\x81\0\0\0\0\xFF\xFF\xFF\xFF", "\xC3\x05\x05", "\x02\0\0\0", "\x04\0\0\0", "\x08\0\0\0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        using KeyValueStore store = FuzzSeedStores.Store(random);
        IReadOnlyList<byte[]> payloads = FuzzSeedStores.Payloads(store, random.Next(2) == 0);
        return payloads[random.Next(payloads.Count)];
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        DumpPayload.IsIntact(input);
        // RESTORE rejects a payload that is too short for its version and checksum before loading it. The checksum itself is not verified here: the parser must
        // be safe without it.
        if (input.Length < 10)
        {
            return;
        }

        if (!DumpPayload.TryLoad(input, _store[0], "key"u8))
        {
            if (_store[0].Count != 0)
            {
                throw new FuzzFindingException("refused, and a key is left");
            }

            return;
        }
        KeyValueEntry entry = _store[0].Find("key"u8);
        string digest = DataDigest.OfValue(entry);
        byte[] again = DumpPayload.Create(entry, compress: true).ToArray();
        _store[0].Remove("key"u8);
        if (!DumpPayload.IsIntact(again) || !DumpPayload.TryLoad(again, _store[0], "key"u8))
        {
            throw new FuzzFindingException("what was restored and dumped is refused");
        }

        string second = DataDigest.OfValue(_store[0].Find("key"u8));
        _store[0].Remove("key"u8);
        if (second != digest)
        {
            throw new FuzzFindingException("what was restored, dumped and restored is another value");
        }

        while (_store.ReclaimCount > 0)
        {
            _store.ReclaimSome(1_000_000);
        }

        if (_store.UsedMemory > _emptyMemory + LeftMax)
        {
            throw new FuzzFindingException($"{_store.UsedMemory - _emptyMemory} bytes are left after all keys are gone");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _store.Dispose();
}
