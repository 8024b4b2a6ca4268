using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// Writes selected keys of a snapshot, in chunks, as commands that recreate them on another server. Like <see cref="ChunkedRdbSnapshotWriter"/> it runs on the
/// keyspace thread, and requests are executed between chunks.
/// </summary>
/// <param name="snapshot">A point-in-time snapshot of all keys.</param>
/// <param name="isWanted">Selects the keys to write.</param>
/// <param name="nowMs">The time in Unix milliseconds. Keys that had expired by then are left out.</param>
/// <param name="clock">The clock used to limit the time spent on writing each chunk of commands.</param>
/// <param name="workers">The worker threads that free the snapshot.</param>
public sealed class SnapshotCommandDump(
    StoreSnapshot snapshot, Func<ReadOnlySpan<byte>, bool> isWanted, long nowMs, IClock clock, IBackgroundWorkRunner workers)
{
    private const long SliceNanoseconds = 1_000_000;

    private const int PieceBytesMax = 256 * 1024;
    private const int StepsPerClockCheck = 64;

    private readonly OutputBuffer _output = new();
    private KeyCommandWriter? _commands;
    private IEnumerator<bool>? _slices;
    private bool _includesCurrentKey;

    /// <summary>Whether keys with short string values are written in batches, as MSET commands.</summary>
    public bool BatchesStrings { get; init; } = true;

    /// <summary>Whether the access clocks of the keys are LFU counters.</summary>
    public bool UsesLfu { get; init; }

    /// <summary>Whether all keys have been written.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>The number of keys written so far.</summary>
    public long KeyCount { get; private set; }

    /// <summary>The number of commands written so far.</summary>
    public long CommandCount => _commands?.Count ?? 0;

    /// <summary>Writes keys for about a millisecond, or for the time earned, and returns that chunk of commands, which may be empty.</summary>
    public OutputBuffer WritePiece(long earnedNanoseconds = 0)
    {
        _commands ??= new KeyCommandWriter(_output);
        var until = clock.Nanoseconds + Math.Max(earnedNanoseconds, SliceNanoseconds);
        var bytesMax = BackgroundShare.BytesFor(earnedNanoseconds, PieceBytesMax);
        var dump = this;
        while (!IsComplete && _output.Length < bytesMax && clock.Nanoseconds < until)
        {
            IsComplete = snapshot.Continue(
                StepsPerClockCheck,
                ref dump,
                static (ref SnapshotCommandDump it, int database, KeyValueEntry entry) => it.Write(database, entry),
                static (ref SnapshotCommandDump it, int database, in LargeValueSnapshotPart part) => it.Write(database, part),
                static (ref SnapshotCommandDump it, int database, FlatValueSnapshot value) => it.WriteSlice(database, value));
        }

        _commands.FlushStrings();
        var piece = new OutputBuffer();
        _output.MoveTo(piece);
        return piece;
    }

    /// <summary>
    /// Cancels the dump of the remaining keys, so that the snapshot stops keeping copies of changed values. Call <see cref="Clear"/> afterwards to finish the
    /// cleanup.
    /// </summary>
    public void Abandon() => snapshot.Abandon();

    /// <summary>Runs one slice of the cleanup of an abandoned or completed snapshot. Returns true when it is done and its memory is being freed.</summary>
    public bool Clear(long earnedNanoseconds = 0) => ChunkedRdbSnapshotWriter.Clear(snapshot, clock, workers, earnedNanoseconds);

    private void Write(int database, KeyValueEntry entry)
    {
        if (!isWanted(entry.Key) || entry.IsExpired(nowMs))
        {
            return;
        }

        KeyCount++;
        _commands!.Select(database);
        if (BatchesStrings)
        {
            _commands.WriteBatched(entry);
        }
        else
        {
            _commands.Write(entry);
        }

        _commands.Attributes.AddKey(entry, ValueTypeRegistry.Of(entry.Type).IsExpanded(entry), UsesLfu);
    }

    private bool WriteSlice(int database, FlatValueSnapshot value)
    {
        if (_slices is null)
        {
            if (!isWanted(value.Entry.Key) || value.Entry.IsExpired(nowMs))
            {
                return true;
            }

            KeyCount++;
            _commands!.Select(database);
            _slices = _commands.WriteInSlices(value);
        }

        if (_slices.MoveNext())
        {
            return false;
        }

        _slices = null;
        _commands!.Attributes.AddKey(value.Entry, isExpanded: false, UsesLfu);
        return true;
    }

    private void Write(int database, in LargeValueSnapshotPart part)
    {
        if (part.Kind == SnapshotPartKind.Start)
        {
            _includesCurrentKey = isWanted(part.Key.Key) && !part.Key.IsExpired(nowMs);
            KeyCount += _includesCurrentKey ? 1 : 0;
        }

        if (!_includesCurrentKey)
        {
            return;
        }

        _commands!.Select(database);
        _commands.Write(part);
        if (part.Kind == SnapshotPartKind.End)
        {
            _commands.Attributes.AddKey(part.Key, isExpanded: true, UsesLfu);
        }
    }
}
