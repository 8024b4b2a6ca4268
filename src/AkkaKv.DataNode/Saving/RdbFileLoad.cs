using AkkaKv.Commands.Search;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol.Records;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Loads a node's RDB file when it starts, into a store of its own and on a thread of its own, so that the node answers meanwhile that it is loading.
/// </summary>
internal sealed class RdbFileLoad : IStartupDataLoader
{
    private const int ChunkSize = 1024 * 1024;

    private readonly IDisk _disk;
    private readonly string _path;
    private readonly RdbKeyspaceLoader _loader;
    private readonly RdbReader _reader;
    private readonly long _startedAtMs;
    private long _loadedBytes;
    private long _totalBytes;

    /// <param name="machine">The node's clock and disk.</param>
    /// <param name="file">The RDB file to load, which must exist.</param>
    /// <param name="store">The empty store to load into.</param>
    /// <param name="use">Converts the LRU idle times or LFU counters in the RDB file to the per-key values that eviction uses.</param>
    /// <param name="verifyChecksum">Whether a wrong checksum is an error.</param>
    /// <param name="dropExpired">
    /// Whether to skip expired keys, as a master does. Expired keys are still loaded if the file records a replication id and offset.
    /// </param>
    public RdbFileLoad(MachineServices machine, RdbFile file, KeyValueStore store, IAccessClockConverter use, bool verifyChecksum, bool dropExpired)
    {
        (_disk, _path, _startedAtMs) = (machine.Disk, file.FilePath, machine.Clock.UnixMs());
        Store = store;
        _loader = new RdbKeyspaceLoader(store, dropExpired ? _startedAtMs : null, use);
        _reader = new RdbReader(_loader, RdbLimits.Default with { VerifyChecksum = verifyChecksum });
    }

    /// <summary>The store with the keys loaded so far.</summary>
    public KeyValueStore Store { get; }

    /// <summary>The progress of the load, for INFO.</summary>
    public LoadingProgressInfo Facts => new(_startedAtMs, Interlocked.Read(ref _totalBytes), Interlocked.Read(ref _loadedBytes));

    /// <summary>The number of keys loaded from the RDB file.</summary>
    public long KeyCount => _reader.KeyCount - _reader.EmptyKeyCount - _loader.ExpiredCount;

    /// <summary>The number of keys that were not loaded because they had expired.</summary>
    public long ExpiredCount => _loader.ExpiredCount;

    /// <summary>The source code of the function libraries in the RDB file.</summary>
    public IReadOnlyList<byte[]> FunctionLibraries => _loader.FunctionLibraries;

    /// <inheritdoc/>
    public IReadOnlyList<StreamRecord> Records => _loader.Records;

    /// <inheritdoc/>
    public IndexDefinitionSet Indexes { get; private set; } = IndexDefinitionSet.Empty;

    /// <summary>The replication id, offset and selected database that the RDB file records for its data; null if it records no valid id and offset.</summary>
    public (ReplicationId Id, long Offset, int StreamDatabase)? History =>
        _loader.ReplicationId is { } text && _loader.ReplicationOffset >= 0
        && ReplicationId.TryParse(System.Text.Encoding.Latin1.GetBytes(text), out var id) && !id.IsNone
            ? (id, _loader.ReplicationOffset, Math.Max(_loader.StreamDatabase, 0))
            : null;

    /// <inheritdoc/>
    public DataFileFault? Fault { get; private set; }

    /// <inheritdoc/>
    public string? Load(CancellationToken cancellation = default)
    {
        try
        {
            using var handle = _disk.Open(_path, FileMode.Open, FileAccess.Read, options: FileOptions.SequentialScan);
            Interlocked.Exchange(ref _totalBytes, handle.Length);
            var chunk = new byte[ChunkSize];
            for (long at = 0; ;)
            {
                cancellation.ThrowIfCancellationRequested();
                var length = handle.Read(chunk, at);
                if (length == 0)
                {
                    break;
                }

                var used = _reader.Feed(chunk.AsSpan(0, length));
                at += length;
                Interlocked.Exchange(ref _loadedBytes, at);
                if (used < length)
                {
                    Fault = DataFileFault.DamagedSnapshot;
                    return $"{_path}: the file has extra bytes after the end of the data, at offset {at - length + used}";
                }
            }

            _reader.Complete();
            Indexes = IndexDefinitionSet.Of(_loader.Indexes);
            return null;
        }
        catch (RdbFormatException e)
        {
            Fault = DataFileFault.Of(e);
            return $"{_path}: {e.Message}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return $"{_path}: {e.Message}";
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Store.Dispose();
}
