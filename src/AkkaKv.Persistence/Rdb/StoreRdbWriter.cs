using System.Buffers;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Writes a snapshot of all databases as an RDB, one slice at a time. Between slices, commands can be executed and the output so far can be sent.
/// </summary>
public sealed class StoreRdbWriter
{
    // The maximum number of snapshot iteration steps in one call that writes part of the RDB. Scanning empty hash table buckets takes time too, so a call must
    // end even if it produces no output.
    private const int StepsPerSlice = 1024;

    private readonly StoreSnapshot _snapshot;
    private readonly RdbWriter _writer;
    private readonly RdbValueWriter _values;
    private readonly IAccessClockConverter? _accessClockConverter;
    private readonly HashSet<int> _startedDatabases = [];
    private readonly List<IncompatibleKey> _newerKeys = [];
    private readonly bool _isForValkey;

    private FlatValueWriter? _flatValue;
    private int _database = -1;
    private bool _isInValkeyHash;

    /// <summary>Writes the RDB's preamble; <see cref="Continue"/> writes the keys.</summary>
    /// <param name="snapshot">
    /// The snapshot to write. From now on only this RDB writer may read keys from it, but the snapshot's owner still disposes of it.
    /// </param>
    /// <param name="output">The buffer that receives the RDB.</param>
    /// <param name="preamble">The information about the server that is written to the RDB before the keys.</param>
    /// <param name="format">The RDB format options; by default those for a replica.</param>
    public StoreRdbWriter(StoreSnapshot snapshot, IBufferWriter<byte> output, RdbPreamble preamble, RdbFormat? format = null)
    {
        _snapshot = snapshot;
        format ??= RdbFormat.Stream;
        (_accessClockConverter, _isForValkey) = (format.Use, format.IsForValkey);
        _writer = new RdbWriter(output, format.Checksum, format.Compress);
        _values = new RdbValueWriter(_writer.Output) { HasCompactBackLengths = format.HasCompactBackLengths };
        preamble.WriteTo(_writer, snapshot.HashSeed, _isForValkey);
        RdbOrigin.Write(_writer, snapshot.ContinuesRedis88);
        _writer.Flush();
        if (IncompatibleKey.OfLibraries(preamble.FunctionLibraries) is { } library)
        {
            _newerKeys.Add(library);
        }

        if (IncompatibleKey.OfIndexes(preamble.IndexDefinitions) is { } index)
        {
            _newerKeys.Add(index);
        }
    }

    /// <summary>True once the end of the RDB is written.</summary>
    public bool IsFinished { get; private set; }

    /// <summary>The number of keys written to the RDB so far.</summary>
    public long KeyCount { get; private set; }

    /// <summary>For each <see cref="PostRedis70ValueFeature"/> written so far, the first key that has it.</summary>
    public IReadOnlyList<IncompatibleKey> NewerKeys => _newerKeys;

    /// <summary>The number of RDB bytes written so far.</summary>
    public long Written => _writer.Written;

    /// <summary>
    /// Writes the next portion of the RDB, and returns <see cref="IsFinished"/>. It stops when at least <paramref name="bytes"/> more bytes are in the buffer,
    /// after about a thousand steps of the snapshot's iteration, or at the end of the RDB. A value is written whole, unless the snapshot splits it into parts.
    /// </summary>
    public bool Continue(long bytes)
    {
        var enough = _writer.Written + bytes;
        for (var steps = 0; !IsFinished && steps < StepsPerSlice && _writer.Written < enough; steps++)
        {
            var dump = this;
            if (_snapshot.Continue(
                1,
                ref dump,
                static (ref StoreRdbWriter it, int database, KeyValueEntry entry) => it.Write(database, entry),
                static (ref StoreRdbWriter it, int database, in LargeValueSnapshotPart part) => it.WritePart(database, part),
                static (ref StoreRdbWriter it, int database, FlatValueSnapshot value) => it.WriteSlice(database, value)))
            {
                _writer.End();
                IsFinished = true;
            }
            else if (_snapshot.IsInsideFlatValue)
            {
                break;
            }
        }

        _writer.Flush();
        return IsFinished;
    }

    /// <summary>Whether the RDB written so far contains a value that uses the given feature, which some server versions cannot load.</summary>
    internal bool HasWritten(PostRedis70ValueFeature feature)
    {
        foreach (var key in _newerKeys)
        {
            if (key.Feature == feature)
            {
                return true;
            }
        }

        return false;
    }

    private void Write(int database, KeyValueEntry entry)
    {
        BeginKey(database, RdbValueWriter.TypeOf(entry), entry);
        if (_isInValkeyHash)
        {
            ExpiringHashWriter.WriteForValkey(entry, _values);
        }
        else
        {
            _values.Write(entry);
            NoteBoundary(entry);
        }
    }

    private void WritePart(int database, in LargeValueSnapshotPart part)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            BeginKey(database, RdbValueWriter.TypeOf(part), part.Key);
        }

        if (_isInValkeyHash)
        {
            ExpiringHashWriter.WriteForValkey(part, _values);
        }
        else
        {
            _values.Write(part);
            NoteBoundary(part.Key);
        }
    }

    private bool WriteSlice(int database, FlatValueSnapshot value)
    {
        if (_flatValue is null)
        {
            BeginKey(database, RdbValueWriter.TypeOf(value.Entry), value.Entry);
            _flatValue = new FlatValueWriter(value, _writer.Output);
        }

        _flatValue = _flatValue.Continue() ? null : _flatValue;
        return _flatValue is null;
    }

    private void NoteBoundary(KeyValueEntry key)
    {
        if (_values.HasWrittenBoundary && !HasWritten(PostRedis70ValueFeature.BoundaryEntry))
        {
            _newerKeys.Add(new IncompatibleKey(key.Key.ToArray(), PostRedis70ValueFeature.BoundaryEntry));
        }
    }

    private void BeginKey(int database, byte type, KeyValueEntry key)
    {
        // The RDB may switch back and forth between databases, because keys modified during the snapshot are written early. RDB readers accept keys in any
        // order.
        if (database != _database)
        {
            _database = database;
            _writer.SelectDatabase(database);
            if (_startedDatabases.Add(database))
            {
                _writer.ResizeDatabase(_snapshot.KeyCount(database), _snapshot.ExpiringCount(database));
            }
        }

        var feature = ReceiverFormatCapabilities.FeatureOf(key.Type, type);
        if (feature != PostRedis70ValueFeature.None && !HasWritten(feature))
        {
            _newerKeys.Add(new IncompatibleKey(key.Key.ToArray(), feature));
        }

        _isInValkeyHash = _isForValkey && feature == PostRedis70ValueFeature.FieldExpiry;
        if (_isInValkeyHash)
        {
            type = ExpiringHashWriter.ValkeyType;
        }

        KeyCount++;
        _writer.Key(
            type, key.Key,
            _accessClockConverter?.MetadataOf(key.AccessClock, key.ExpireAtMs) ?? new RdbKeyMetadata(key.ExpireAtMs, RdbKeyMetadata.None, RdbKeyMetadata.None));
    }
}
