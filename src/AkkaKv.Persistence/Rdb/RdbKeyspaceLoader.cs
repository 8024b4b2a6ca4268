using System.Buffers.Text;
using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Puts the records of an RDB into a store.</summary>
/// <param name="store">The empty store that the RDB is loaded into.</param>
/// <param name="dropExpiredAtMs">
/// Unix time in milliseconds. Keys that expired before it are left out, unless the RDB has a replication history: replicas that resync partially have those
/// keys too, and must receive their deletion. Null keeps them, as a replica does, which leaves expiry to its master.
/// </param>
/// <param name="use">Converts the RDB's LRU or LFU data into access clocks; if null, they are ignored.</param>
public sealed class RdbKeyspaceLoader(KeyValueStore store, long? dropExpiredAtMs = null, IAccessClockConverter? use = null) : ValueLoader(store[0]), IRdbSink
{
    private const string MoreDatabases = "Set databases as high as at the server that wrote the file.";

    private const long LargestReserve = 1 << 20;

    /// <summary>Keys left out because they had expired.</summary>
    public long ExpiredCount { get; private set; }

    /// <summary>The database that the replication stream has selected where the RDB ends; -1 if the RDB does not say.</summary>
    public int StreamDatabase { get; private set; } = -1;

    /// <summary>The replication id as written in the RDB; null if it has none.</summary>
    public string? ReplicationId { get; private set; }

    /// <summary>The replication offset of the data; -1 if the RDB has none.</summary>
    public long ReplicationOffset { get; private set; } = -1;

    /// <summary>The members of the shard's quorum that the RDB names; see <see cref="RdbPreamble.QuorumMembers"/>.</summary>
    public IReadOnlyList<string> QuorumMembers { get; private set; } = [];

    /// <summary>The texts of the libraries of functions, which belong to the server and not to the store.</summary>
    public List<byte[]> FunctionLibraries { get; } = [];

    /// <summary>See <see cref="RdbPreamble.Records"/>.</summary>
    public List<StreamRecord> Records { get; } = [];

    /// <inheritdoc/>
    public SavedIndexes Indexes { get; } = new();

    /// <summary>The names of modules whose data were skipped because they belong to no key.</summary>
    public List<string> SkippedModules { get; } = [];

    /// <summary>Whether Redis 8 or later wrote the RDB. AkkaKv's own files always name Redis 7.0.</summary>
    public bool IsFromRedis8 { get; private set; }

    /// <inheritdoc/>
    public void OnAux(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        store.ContinuesRedis88 |= RdbOrigin.IsRedis88(name, value);
        if (name.SequenceEqual("repl-id"u8))
        {
            ReplicationId = Encoding.Latin1.GetString(value);
        }
        else if (name.SequenceEqual("repl-offset"u8) && Utf8Parser.TryParse(value, out long offset, out var all) && all == value.Length)
        {
            ReplicationOffset = offset;
        }
        else if (name.SequenceEqual(RdbPreamble.HashSeedName) && Utf8Parser.TryParse(value, out ulong seed, out var digits, 'x') && digits == value.Length)
        {
            store.TryReseed(seed);
        }
        else if (name.SequenceEqual("redis-ver"u8))
        {
            IsFromRedis8 = Utf8Parser.TryParse(value, out int major, out _) && major >= 8;
        }
        else if (name.SequenceEqual(RdbPreamble.QuorumMembersName))
        {
            QuorumMembers = Encoding.UTF8.GetString(value).Split(',', StringSplitOptions.RemoveEmptyEntries);
        }

        if (!name.SequenceEqual("repl-stream-db"u8))
        {
            return;
        }

        if (!Utf8Parser.TryParse(value, out int index, out var used) || used != value.Length || index < -1 || index >= store.DatabaseCount)
        {
            throw new RdbRefusedException("a replication stream in a database that this server does not have") { Remedy = MoreDatabases };
        }

        StreamDatabase = index;
    }

    /// <inheritdoc/>
    public void OnSelectDatabase(int index)
    {
        if (index >= store.DatabaseCount)
        {
            throw new RdbRefusedException($"database {index}, but this server has {store.DatabaseCount}") { Remedy = MoreDatabases };
        }

        Database = store[index];
    }

    /// <inheritdoc/>
    public void OnResize(long keyCount, long expiringCount)
    {
        // The RDB's key count is an untrusted hint. A table for a million keys is cheap to create, and grows by itself beyond that.
        Database.Reserve(Math.Min(keyCount, LargestReserve));
    }

    /// <inheritdoc/>
    public void OnKeyAhead(ReadOnlySpan<byte> key)
    {
        var table = Database.Contents.Table;
        table.PrefetchBucket(table.Hash(key));
    }

    /// <inheritdoc/>
    public void OnModuleSkipped(string module) => SkippedModules.Add(module);

    /// <inheritdoc/>
    public void OnFunctionLibrary(ReadOnlySpan<byte> source) => FunctionLibraries.Add(source.ToArray());

    /// <inheritdoc/>
    public void OnRecord(StreamRecord record) => Records.Add(record);

    /// <inheritdoc/>
    protected override bool Skips(in RdbKeyMetadata facts)
    {
        if (ReplicationId is not null || facts.ExpireAtMs == RdbKeyMetadata.None || !(facts.ExpireAtMs < dropExpiredAtMs))
        {
            return false;
        }

        ExpiredCount++;
        return true;
    }

    /// <inheritdoc/>
    protected override void OnLoaded(KeyValueEntry entry, in RdbKeyMetadata facts)
    {
        if (use is not null && use.TryGetClock(facts, out var clock))
        {
            entry.AccessClock = clock;
        }
    }
}
