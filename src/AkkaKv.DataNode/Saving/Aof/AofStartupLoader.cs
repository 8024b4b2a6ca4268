using System.Text;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Keyspace;
using AkkaKv.Network;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Loads a node's append-only file and opens it for appending. If there is none yet, the first base is written from the RDB file, or empty if there is no RDB
/// file either. So turning <c>appendonly</c> on in the settings loses nothing. (Redis starts empty in that case.)
/// </summary>
/// <param name="machine">The node's clock, disk and worker threads.</param>
/// <param name="directory">The directory with the append-only file's manifest, base and increments.</param>
/// <param name="store">The empty store to load into.</param>
/// <param name="use">Converts between the keys' in-memory access clocks, which eviction uses, and the LRU or LFU data in an RDB file.</param>
/// <param name="settings">The node's persistence settings.</param>
/// <param name="replaySettings">Settings for the engine that replays commands.</param>
/// <param name="rdb">Loads the RDB file into the same store; null if there is none.</param>
/// <param name="log">The log for messages about loading the append-only file.</param>
internal sealed class AofStartupLoader(
    MachineServices machine, AofDirectory directory, KeyValueStore store, IAccessClockConverter use, SettingValues settings, ServerSettings replaySettings,
    RdbFileLoad? rdb,
    ILog log) : IStartupDataLoader
{
    private readonly long _startedAtMs = machine.Clock.UnixMs();
    private readonly RdbKeyspaceLoader _loader = new(store, use: use);
    private long _loadedBytes;
    private long _totalBytes;
    private long _filesLoaded;
    private DataFileFault? _fault;
    private IReadOnlyList<byte[]> _functions = [];

    /// <inheritdoc/>
    public KeyValueStore Store => store;

    /// <inheritdoc/>
    public LoadingProgressInfo Facts => rdb is not null && _filesLoaded == 0
        ? rdb.Facts
        : new LoadingProgressInfo(_startedAtMs, Interlocked.Read(ref _totalBytes), Interlocked.Read(ref _loadedBytes));

    /// <inheritdoc/>
    public long KeyCount
    {
        get
        {
            var keys = 0L;
            for (var index = 0; index < store.DatabaseCount; index++)
            {
                keys += store[index].Count;
            }

            return keys;
        }
    }

    /// <inheritdoc/>
    public long ExpiredCount => 0;

    /// <inheritdoc/>
    public IReadOnlyList<byte[]> FunctionLibraries => _functions;

    /// <inheritdoc/>
    public IReadOnlyList<StreamRecord> Records { get; private set; } = [];

    /// <inheritdoc/>
    public IndexDefinitionSet Indexes { get; private set; } = IndexDefinitionSet.Empty;

    /// <inheritdoc/>
    public (ReplicationId Id, long Offset, int StreamDatabase)? History { get; private set; }

    /// <inheritdoc/>
    public DataFileFault? Fault => _fault ?? rdb?.Fault;

    /// <inheritdoc cref="AofReplay.LastTimestamp"/>
    public long? LastTimestamp { get; private set; }

    /// <summary>Whether the append-only files are being loaded by a running node that is still writing to them. The loader must then not modify them.</summary>
    public bool IsLive { get; init; }

    /// <summary>
    /// Whether the page cache has survived since the append-only file was written. If so, zeros at the end of the file cannot be due to a power loss.
    /// </summary>
    public bool IsSameCache { get; init; }

    /// <inheritdoc cref="AofReplay.UnsyncedFrom"/>
    public long? UnsyncedFrom { get; init; }

    /// <summary>After loading, the incremental append-only file to append to. <see cref="TakeIncrement"/> transfers its ownership.</summary>
    public IAofFile? Increment { get; private set; }

    /// <inheritdoc/>
    public string? Load(CancellationToken cancellation = default)
    {
        var path = directory.ManifestPath;
        try
        {
            if (!IsLive)
            {
                directory.Load();
                directory.RemoveObsoleteFiles();
            }

            if (directory.Manifest.IsEmpty)
            {
                return LoadWithoutFiles(cancellation);
            }

            var verifiesChecksums = settings.Get(Setting.RdbChecksum);
            using (var replay = new AofReplay(machine.Clock, store, replaySettings, log) { VerifiesChecksums = verifiesChecksums, UnsyncedFrom = UnsyncedFrom })
            {
                var files = directory.Manifest.FilesToLoad.ToList();
                Interlocked.Exchange(ref _totalBytes, files.Sum(LengthOf));

                // Find the last non-empty append-only file: a failed switch to a new incremental file can leave an empty one after it.
                var last = files.FindLast(file => LengthOf(file) > 0);

                // Append-only files from Redis or from older AkkaKv releases have no checksum lines, either in the manifest or in the incremental files.
                var hasChecksums = AofChecksum.Begins(machine.Disk.ReadAllBytes(directory.ManifestPath));
                foreach (var file in files)
                {
                    path = directory.PathOf(file.Name);
                    LoadFile(replay, path, isLast: file == last, beginsWithBlock: hasChecksums && file != directory.Manifest.Base, cancellation);
                    _filesLoaded++;
                }

                if (replay.Position is { } position && ReplicationId.TryParse(Encoding.ASCII.GetBytes(position.History), out var id))
                {
                    History = (id, position.Offset, position.Database);
                }

                LastTimestamp = replay.LastTimestamp;
                (_functions, Indexes, Records) = (replay.FunctionLibraries, replay.Indexes, replay.Records);
                if (replay.FailedCount > 0)
                {
                    log.Warning("{0} of the append-only file returned errors and changed nothing", Plural.Of(replay.FailedCount, "command"));
                }
            }

            path = directory.DirectoryPath;
            Increment = IsLive ? null : directory.Continue();
            return null;
        }
        catch (Exception e) when (e is AofFormatException or RdbFormatException or IOException or UnauthorizedAccessException or NotSupportedException)
        {
            _fault = e is RdbFormatException error ? DataFileFault.Of(error) : e is AofFormatException ? DataFileFault.DamagedCommands : null;
            return $"{path}: {e.Message}";
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Increment?.Dispose();
        store.Dispose();
    }

    /// <summary>Transfers the ownership of the open incremental append-only file to the caller.</summary>
    public IAofFile TakeIncrement()
    {
        var increment = Increment!;
        Increment = null;
        return increment;
    }

    private long LengthOf(AofFileInfo file) => machine.Disk.GetLength(directory.PathOf(file.Name));

    private string? LoadWithoutFiles(CancellationToken cancellation)
    {
        if (rdb is not null)
        {
            log.Info("There is no append-only file yet: it begins with the data of the RDB file");
            if (rdb.Load(cancellation) is { } error)
            {
                return error;
            }

            (_functions, Indexes, Records) = (rdb.FunctionLibraries, rdb.Indexes, rdb.Records);
        }

        var snapshot = store.TryBeginSnapshot() ?? throw new InvalidOperationException("A store that nobody uses has room for a snapshot.");
        using (snapshot)
        {
            var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, _startedAtMs / 1000, store.UsedMemory, null)
            {
                FunctionLibraries = _functions,
                Records = Records,
                IndexDefinitions = Indexes.Requests,
                IsAofBase = true,
            };
            var file = directory.NextBase(AofRewriteKind.BaseOnly);
            try
            {
                file.WriteAll(new ChunkedRdbSnapshotWriter(
                    snapshot, preamble, new RdbFormat(settings.Get(Setting.RdbCompression), settings.Get(Setting.RdbChecksum), use),
                    machine.Clock, machine.Workers), cancellation);
            }
            catch
            {
                file.Discard();
                throw;
            }
        }

        Increment = directory.Continue();
        return null;
    }

    private void LoadFile(AofReplay replay, string path, bool isLast, bool beginsWithBlock, CancellationToken cancellation)
    {
        using var handle = machine.Disk.Open(
            path, FileMode.Open, isLast && !IsLive ? FileAccess.ReadWrite : FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var size = handle.Length;
        Span<byte> magic = stackalloc byte[8];
        var isRdb = RdbReader.StartsWithMagic(magic[..handle.Read(magic, 0)]);

        // A base file named as RDB must begin like an RDB. Otherwise an empty or zeroed base would be read as a file without commands.
        if (!isRdb && path.EndsWith(".base.rdb", StringComparison.Ordinal))
        {
            throw new AofFormatException("the base does not begin like an RDB file");
        }

        var from = isRdb ? LoadRdb(replay, handle, cancellation) : 0;
        var end = replay.Run(handle, from, size, beginsWithBlock, bytes => Interlocked.Add(ref _loadedBytes, bytes), cancellation);
        if (end == size)
        {
            return;
        }

        if (!isLast)
        {
            throw new AofFormatException($"the file ends inside a command, or inside a transaction, at offset {end}, and is not the last one: "
                + $"the commands of the next files do not follow it");
        }

        if (IsSameCache && AofTailCheck.IsZeroed(handle, end))
        {
            throw new AofFormatException(
                $"zeros have replaced the data from offset {end} on, although the machine has not restarted: acknowledged writes may be missing");
        }

        if (!settings.Get(Setting.AofLoadTruncated))
        {
            throw new AofFormatException($"the file ends inside a command, a transaction or a checksummed block that begins at offset {end}; "
                + $"with aof-load-truncated = on it is cut off there");
        }

        log.Warning("{0} ends with an interrupted write: {1} bytes from offset {2} on are cut off (aof-load-truncated)", path, size - end, end);
        handle.SetLength(end);
        handle.Sync();
    }

    /// <summary>Loads the RDB at the beginning of a file; returns where it ends.</summary>
    private long LoadRdb(AofReplay replay, IDiskFile handle, CancellationToken cancellation)
    {
        // Keys in the append-only file's RDB part are loaded even if they have expired, because the logged commands that follow may rely on them.
        var reader = new RdbReader(_loader, RdbLimits.Default with { VerifyChecksum = settings.Get(Setting.RdbChecksum) });
        var chunk = new byte[1024 * 1024];
        for (long at = 0; ;)
        {
            cancellation.ThrowIfCancellationRequested();
            var length = handle.Read(chunk, at);
            if (length == 0)
            {
                break;
            }

            var used = reader.Feed(chunk.AsSpan(0, length));
            at += used;
            Interlocked.Add(ref _loadedBytes, used);
            if (used < length)
            {
                break;
            }
        }

        reader.Complete();
        replay.HasBaseOfRedis8 = _loader.IsFromRedis8;
        if (replay.LoadFunctions(_loader.FunctionLibraries) is { } error)
        {
            throw new AofFormatException($"a library of functions: {error}");
        }

        replay.LoadIndexes(IndexDefinitionSet.Of(_loader.Indexes));
        replay.Records = _loader.Records;
        return reader.Position;
    }
}
