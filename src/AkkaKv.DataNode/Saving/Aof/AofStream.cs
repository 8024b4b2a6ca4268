using System.Globalization;
using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Queues the keyspace's write commands in memory until the AOF writer writes them to the append-only file. Used only inside the keyspace actor.
/// </summary>
internal sealed class AofStream
{
    /// <summary>When so many bytes wait for the disk, a master holds its writers back, and a replica stops reading from its master.</summary>
    public const long QueueBytesMax = 64 << 20;

    private const long StallMs = 1000;

    /// <summary>A stall of this length counts as a disk error, so that no client waits for ever.</summary>
    private const long OverdueMs = 30_000;

    /// <summary>The most that one check adds to a stall. After a long command or a pause of the process, the disk may not have been asked yet.</summary>
    private const long StallStepMaxMs = 400;

    private readonly ReplicationBuffer _queue = new() { SizeMax = 1 };
    private readonly AofWriter _writer;
    private readonly IClock _clock;
    private long _wokenAt;
    private (long Offset, long FileLength, long AtMs)? _watched;
    private long _annotatedSecond;
    private bool _isInsideCommand;
    private AofPosition? _position;
    private long _notedAt;
    private int _fsyncFailuresAtSwitch;
    private int _fsyncFailuresRepaired;

    /// <param name="machine">Provides the clock and the worker threads.</param>
    /// <param name="file">The file to append to.</param>
    /// <param name="policy">The <c>appendfsync</c> setting.</param>
    /// <param name="changed">
    /// Called on another thread when the append-only file's writer reaches an offset that is being waited for, and when a disk error appears or clears.
    /// </param>
    public AofStream(MachineServices machine, IAofFile file, FsyncPolicy policy, Action changed)
    {
        _queue.Start(0);
        _writer = new AofWriter(machine, _queue, file, policy, changed);
        _clock = machine.Clock;
    }

    /// <summary>The AOF writer, which writes the queued commands to the append-only file and fsyncs it.</summary>
    public AofWriter Writer => _writer;

    /// <summary>The offset of the end of the command stream to the append-only file, including bytes that are not yet written.</summary>
    public long EndOffset => _queue.EndOffset;

    /// <summary>The number of bytes that wait to be written to the append-only file.</summary>
    public long WaitingBytes => _queue.EndOffset - _writer.Written;

    /// <summary>The memory, in bytes, used by commands that are waiting to be written to the append-only file.</summary>
    public long MemoryUsage => _queue.MemoryUsage;

    /// <summary>The offset in the AOF's command stream up to which writes may be acknowledged to clients.</summary>
    public long AnswerableOffset => IsAlways ? _writer.Fsynced : _writer.Written;

    /// <summary>
    /// Whether an fsync of the append-only file has failed and the affected bytes could not be written again. A later fsync does not make them durable; only an
    /// AOF rewrite does.
    /// </summary>
    public bool HasUnrepairedFsyncFailure => _writer.UnrepairedFsyncFailures != _fsyncFailuresRepaired;

    /// <summary>The offset up to which the append-only file's stream is known to survive a loss of power.</summary>
    public long DurableOffset => _writer.Fsynced is var fsynced && !HasUnrepairedFsyncFailure ? fsynced : 0;

    /// <summary>Whether timestamp annotations are written to the append-only file (<c>aof-timestamp-enabled</c>).</summary>
    public bool HasTimestamps { get; set; }

    /// <summary>Whether the first position of each second has a timestamp, which tells after a loss of power from when writes may be missing.</summary>
    public bool HasTimedPositions { get; set; }

    /// <summary>Whether writes must be fsynced before any reply is sent.</summary>
    public bool IsAlways => _writer is { Policy: FsyncPolicy.Always, IsFsyncSuspended: false };

    /// <summary>How many more bytes the queue takes before its producer has to wait.</summary>
    public long Room => QueueBytesMax - (_writer.Released - AnswerableOffset);

    /// <summary>How long writes have waited without any progress of the disk, as of the last <see cref="WatchProgress"/>.</summary>
    public long StalledMs { get; private set; }

    /// <summary>Whether <see cref="StalledMs"/> is more than a second.</summary>
    public bool IsStalled => StalledMs > StallMs;

    /// <summary>Checks whether the disk makes progress; call several times a second.</summary>
    public void WatchProgress()
    {
        var (offset, length, nowMs) = (AnswerableOffset, _writer.FileLength, _clock.MonotonicMs);
        StalledMs = _watched is { } last && last.Offset == offset && last.FileLength == length ? StalledMs + Math.Min(nowMs - last.AtMs, StallStepMaxMs) : 0;
        _watched = _writer.Released > offset ? (offset, length, nowMs) : null;
        _writer.IsOverdue = StalledMs >= OverdueMs;
    }

    /// <summary>
    /// Whether a reply must wait for the append-only file. A client that wrote is answered once the operating system has the write, so that a crash of the
    /// process loses nothing. With <c>appendfsync always</c> the write must be fsynced, and readers wait for that too.
    /// </summary>
    /// <param name="isAfterWrite">Whether the reply belongs to a request that wrote, or follows one.</param>
    public bool HoldsReplies(bool isAfterWrite) => (isAfterWrite || (IsAlways && _writer.Error is null)) && EndOffset > AnswerableOffset;

    /// <summary>Queues bytes of a command, possibly only a part of it, to be written to the append-only file.</summary>
    public void Append(ReadOnlySpan<byte> bytes, long nowMs)
    {
        if (!_isInsideCommand)
        {
            _isInsideCommand = true;
            if (HasTimestamps && nowMs / 1000 != _annotatedSecond)
            {
                Annotate(nowMs / 1000);
            }
        }

        _queue.Append(bytes);
    }

    /// <summary>Queues the mark of a flush. Call it between two commands, which may be those of a transaction.</summary>
    public void Append(FlushMark mark)
    {
        _queue.Append(mark.ToLine());

        // No command follows if a script has turned propagation off.
        if (!_isInsideCommand)
        {
            EndOfCommand();
        }
    }

    /// <summary>Marks the end of a complete command or transaction in the append-only file's stream.</summary>
    public void EndOfCommand()
    {
        _isInsideCommand = false;
        if (_notedAt == 0)
        {
            _writer.Release(_queue.EndOffset);
        }
    }

    /// <summary>
    /// Appends a line with the current replication position to the append-only file. From then on, commands are held back until the next position line follows
    /// them, so that the file always ends with a position.
    /// </summary>
    public void AppendPosition(in AofPosition position)
    {
        if (position == _position && _notedAt == _queue.EndOffset)
        {
            return;
        }

        if (HasTimedPositions && _clock.UnixMs() / 1000 is var second && second != _annotatedSecond)
        {
            Annotate(second);
        }

        Span<byte> line = stackalloc byte[AofPosition.LineLengthMax];
        var isShort = _position is { } before && before.History == position.History && before.Database == position.Database;
        _queue.Append(line[..position.Write(line, isShort)]);
        _position = position;
        _notedAt = _queue.EndOffset;
        _writer.Release(_notedAt);
    }

    /// <summary>Stops holding commands back for a position line, because the data no longer have a position.</summary>
    public void EndPositions()
    {
        if (_notedAt != 0)
        {
            (_position, _notedAt) = (null, 0);
            _writer.Release(_queue.EndOffset);
        }
    }

    /// <summary>Wakes the append-only file's writer if there are new bytes to write. Called each time the keyspace actor has handled a message.</summary>
    public void EndTurn()
    {
        if (_wokenAt == _queue.EndOffset || _writer.Written == _queue.EndOffset)
        {
            return;
        }

        _wokenAt = _queue.EndOffset;
        _writer.Wake();
    }

    /// <summary>
    /// Switches to a new append-only file. If the old file ends with a replication position, that position is written to the new file and fsynced before
    /// <paramref name="done"/> is called. The AOF's base snapshot has no position, so otherwise none would be left after a rewrite.
    /// </summary>
    /// <param name="open">Creates the new append-only file. If this function throws, the old file stays in use.</param>
    /// <param name="done">Called on the writer's thread after the switch of files, with an error text or null.</param>
    public void SwitchTo(Func<IAofFile> open, Action<string?> done)
    {
        var last = _notedAt == EndOffset ? _position : null;
        _annotatedSecond = 0;
        _position = null;
        _fsyncFailuresAtSwitch = _writer.UnrepairedFsyncFailures;
        string? problem = null;
        _writer.Add(new AofWriterAction.SwitchAofFile(EndOffset, open, error => problem = error));
        if (last is { } position)
        {
            AppendPosition(position);
        }

        _writer.Add(new AofWriterAction.NotifyWhenFsynced(EndOffset, () => done(problem)));
    }

    /// <summary>
    /// Called when a new AOF base file has replaced the files from before the last <see cref="SwitchTo"/>, so that their failed fsyncs no longer matter.
    /// </summary>
    public void Rewritten() => _fsyncFailuresRepaired = _fsyncFailuresAtSwitch;

    /// <summary>Ends the stream of commands. The writer closes the append-only file once it is fsynced.</summary>
    public void End() => _writer.Add(new AofWriterAction.CloseAofFile(EndOffset));

    private void Annotate(long second)
    {
        _annotatedSecond = second;
        Span<byte> line = stackalloc byte[32];
        Encoding.ASCII.TryGetBytes(string.Create(CultureInfo.InvariantCulture, $"#TS:{second}\r\n"), line, out var length);
        _queue.Append(line[..length]);
    }
}
