using AkkaKv.Keyspace;
using AkkaKv.Persistence.Aof;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Files;

/// <summary>Reads an RDB file into memory and rewrites it in the format of another kind or version of server.</summary>
/// <remarks>
/// The converted file has no replication id or offset: the other server stores the data differently, so it must not resume our replication stream from it.
/// </remarks>
/// <param name="disk">The disk that holds the source and target files.</param>
/// <param name="clock">Supplies the creation time of the converted file.</param>
/// <param name="workers">The worker threads that free the loaded data.</param>
/// <param name="databaseCount">How many databases the file may have.</param>
public sealed class RdbConversion(IDisk disk, IClock clock, IBackgroundWorkRunner workers, int databaseCount)
{
    private const int ChunkSize = 1024 * 1024;

    /// <summary>Whether the RDB conversion drops search indexes and other search module data. If false, it refuses a file that contains them.</summary>
    public bool DropsIndexes { get; init; }

    /// <summary>Whether <see cref="ReceiverFormatSupport.Valkey9"/> means Valkey 9.0 instead of 9.1.</summary>
    public bool IsForValkey90 { get; init; }

    /// <summary>After a conversion, the first key that other versions than the chosen one may misread; null if there is none.</summary>
    public IncompatibleKey? VersionBoundKey { get; private set; }

    /// <summary>After a conversion, what the result lacks besides the definitions of readable indexes.</summary>
    public IReadOnlyList<string> LeftOut { get; private set; } = [];

    /// <summary>
    /// Converts an RDB file. Returns null on success, or the reason for the failure. The target is written only if it does not exist and the receiving server
    /// supports every key.
    /// </summary>
    /// <param name="source">The path of the RDB file to convert.</param>
    /// <param name="target">The new RDB file, or the new directory of an append-only file.</param>
    /// <param name="dialect">The kind of server that will load the converted file.</param>
    /// <param name="appendFileName">The receiving server's <c>appendfilename</c> if the output is an append-only file; null if it is an RDB file.</param>
    public string? Convert(string source, string target, ReceiverFormatSupport dialect, string? appendFileName)
    {
        try
        {
            target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(target));
            if (disk.FileExists(target) || disk.DirectoryExists(target))
            {
                return $"{target} exists already";
            }

            using var store = new KeyValueStore(databaseCount, hashSeed: 0);
            var loader = new RdbKeyspaceLoader(store);
            Load(source, loader);
            if (loader.SkippedModules is [var module, ..])
            {
                return $"{source}: it holds data of the module {module}, which would be lost";
            }

            // This comes first, so that nobody accepts the loss of keys after being told only of an index.
            if (!DropsIndexes && loader.Indexes.Losses is [_, ..] losses)
            {
                return $"{source}: {string.Join(". ", losses)}. Add --without-indexes to accept that, and the loss of all search indexes";
            }

            if (!DropsIndexes && IncompatibleKey.OfIndexes(loader.Indexes.Requests) is { } index)
            {
                return $"the search index {IncompatibleKey.Quote(index.Key)} would be lost. Add --without-indexes, and create the indexes again at the "
                    + $"other server";
            }

            if (FindIncompatibility(store, dialect) is { } obstacle)
            {
                return obstacle;
            }

            if (!dialect.Supports(PostRedis70ValueFeature.ValkeyLibrary) && IncompatibleKey.OfLibraries(loader.FunctionLibraries) is { } library)
            {
                return library.Reason;
            }

            var preamble = new RdbPreamble(RdbPreamble.CompatibleVersion, clock.UnixMs() / 1000, store.UsedMemory, Replication: null)
            {
                FunctionLibraries = loader.FunctionLibraries,
                IsAofBase = appendFileName is not null,
            };
            using var snapshot = store.TryBeginSnapshot(inParts: true) ?? throw new InvalidOperationException(
                "A store that nobody uses has room for a snapshot.");
            var format = new RdbFormat(Compress: true, Checksum: true)
            {
                IsForValkey = dialect == ReceiverFormatSupport.Valkey9,
                HasCompactBackLengths = dialect.Core() == ReceiverFormatSupport.Redis88 || (dialect == ReceiverFormatSupport.Valkey9 && !IsForValkey90),
            };
            var dump = new ChunkedRdbSnapshotWriter(snapshot, preamble, format, clock, workers);
            Write(dump, target, appendFileName);
            LeftOut = loader.Indexes.Losses;
            VersionBoundKey = dump.NewerKeys.FirstOrDefault(key => key.Feature == PostRedis70ValueFeature.BoundaryEntry);
            return null;
        }
        catch (RdbFormatException e)
        {
            return $"{source}: {e.MessageWithRemedy}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private static string? FindIncompatibility(KeyValueStore store, ReceiverFormatSupport dialect)
    {
        for (var index = 0; index < store.DatabaseCount; index++)
        {
            for (var entries = store[index].Contents.Entries; entries.MoveNext();)
            {
                var entry = new KeyValueEntry(entries.Current);
                var feature = ReceiverFormatCapabilities.FeatureOf(entry);

                // The user has said that this Redis has all its modules, which a replica does not say.
                if (!dialect.Supports(feature) && (feature, dialect) is not (PostRedis70ValueFeature.Suggestions, ReceiverFormatSupport.Redis88WithTimeSeries))
                {
                    return $"database {index}: {new IncompatibleKey(entry.Key.ToArray(), feature).Reason}";
                }
            }
        }

        return null;
    }

    private void Load(string source, RdbKeyspaceLoader loader)
    {
        using var handle = disk.Open(source, FileMode.Open, FileAccess.Read, options: FileOptions.SequentialScan);
        var reader = new RdbReader(loader);
        var chunk = new byte[ChunkSize];
        for (long at = 0; handle.Read(chunk, at) is > 0 and var length; at += length)
        {
            if (reader.Feed(chunk.AsSpan(0, length)) < length)
            {
                throw new RdbFormatException("the file has extra bytes after the end of the data", reader.Position);
            }
        }

        reader.Complete();
    }

    private void Write(ChunkedRdbSnapshotWriter dump, string target, string? appendFileName)
    {
        var (parent, name) = (Path.GetDirectoryName(target)!, Path.GetFileName(target));
        var directory = appendFileName is null ? null : new AofDirectory(disk, parent, name, appendFileName);
        var file = directory?.NextBase(AofRewriteKind.BaseOnly) ?? new RdbFile(disk, parent, name, ".converting");
        try
        {
            file.WriteAll(dump);
        }
        catch
        {
            file.Discard();
            throw;
        }

        directory?.Continue().Dispose();
    }
}
