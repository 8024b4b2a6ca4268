using AkkaKv.Keyspace;
using AkkaKv.Modules;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// Reads an RDB key by key, expired ones included. Each value is loaded into a scratch store and removed again, so the largest value bounds the memory.
/// </summary>
internal abstract class RdbKeyReader : ValueLoader, IRdbSink, IDisposable
{
    private readonly RdbReader _reader;
    private KeyValueStore _scratch;

    static RdbKeyReader() => ModuleTypes.Register();

    protected RdbKeyReader(JobEventLoop loop)
        : this(new KeyValueStore(1, loop.Machine.Random.NextUInt64()))
    {
    }

    private RdbKeyReader(KeyValueStore scratch)
        : base(scratch[0]) => (_scratch, _reader) = (scratch, new RdbReader(this, new RdbLimits(StringLengthMax: Database.MaxLength)) { LooksAhead = false });

    /// <summary>The database that the replication stream has selected where the RDB ends.</summary>
    public int StreamDatabase { get; private set; }

    /// <inheritdoc cref="KeyValueStore.ContinuesRedis88"/>
    public bool ContinuesRedis88 { get; private set; }

    /// <summary>The source texts of the function libraries.</summary>
    public List<byte[]> Libraries { get; } = [];

    public SavedIndexes Indexes { get; } = new();

    /// <summary>The database of the current key.</summary>
    protected int DatabaseIndex { get; private set; }

    /// <inheritdoc cref="RdbReader.Feed"/>
    public int Feed(ReadOnlySpan<byte> bytes) => _reader.Feed(bytes);

    /// <inheritdoc cref="RdbReader.Complete"/>
    public void Complete() => _reader.Complete();

    public virtual void Dispose() => _scratch.Dispose();

    void IRdbValueSink.OnString(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts) => OnText(key, value, facts);

    void IRdbSink.OnAux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        ContinuesRedis88 |= RdbOrigin.IsRedis88(name, value);
        if (name.SequenceEqual("repl-stream-db"u8) && DecimalNumber.TryParse(value, out var index))
        {
            StreamDatabase = (int)Math.Clamp(index, 0, int.MaxValue);
        }
    }

    void IRdbSink.OnSelectDatabase(int index) => DatabaseIndex = index;

    void IRdbSink.OnFunctionLibrary(ReadOnlySpan<byte> source) => Libraries.Add(source.ToArray());

    void IRdbSink.OnResize(long keyCount, long expiringCount)
    {
        // There is nothing to resize, because the temporary store holds only one key at a time.
    }

    void IRdbSink.OnModuleSkipped(string module)
    {
        // Data of a skipped module belongs to no key, so there is nothing to do.
    }

    /// <summary>Called for each completely loaded key. The entry is valid only during the call.</summary>
    protected abstract void OnValue(KeyValueEntry entry);

    /// <summary>
    /// Called for each key with a string value. By default the key is loaded into the temporary store and then passed to <see cref="OnValue"/>.
    /// </summary>
    protected virtual void OnText(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts) => OnString(key, value, facts);

    /// <summary>
    /// Transfers ownership of the temporary store that holds the key just loaded, so that the key's entry stays valid after <see cref="OnValue"/> returns. The
    /// caller must dispose the store.
    /// </summary>
    protected KeyValueStore TakeStore()
    {
        var taken = _scratch;
        _scratch = new KeyValueStore(1, taken.HashSeed);
        Database = _scratch[0];
        return taken;
    }

    protected sealed override void OnLoaded(KeyValueEntry entry, in RdbKeyMetadata facts)
    {
        OnValue(entry);
        Database.Remove(entry.Key);
        _scratch.ReclaimSome(int.MaxValue);
    }
}
