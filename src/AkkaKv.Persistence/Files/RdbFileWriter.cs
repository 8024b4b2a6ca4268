using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// Writes an RDB file on a worker thread, from chunks that the keyspace thread produces. The queue is bounded: when the disk is too slow, the keyspace thread
/// stops producing chunks.
/// </summary>
/// <param name="workers">Runs the writer on a worker thread.</param>
/// <param name="file">The RDB file to write.</param>
/// <param name="enqueue">Runs the commit in order with the node's other file operations. Returns false if the node has ended.</param>
/// <param name="wantMore">Called on the worker when the queue has room again, after <see cref="Add"/> has found it full.</param>
/// <param name="finished">Called on another thread when writing ends, with the error or null.</param>
public sealed class RdbFileWriter(IBackgroundWorkRunner workers, RdbFile file, Func<Action, bool> enqueue, Action wantMore, Action<string?> finished)
{
    private const long WaitingBytesMax = 16 * 1024 * 1024;
    private const string Cancelled = "it was cancelled";

    private readonly Lock _gate = new();
    private readonly Queue<OutputBuffer> _pieces = [];
    private IBackgroundJobThread? _worker;
    private long _waitingBytes;
    private bool _hasBegun;
    private bool _isStalled;
    private bool _isLast;
    private bool _isCancelled;
    private bool _needsNewestVersion;

    /// <summary>Starts the worker that writes the RDB file.</summary>
    public void Start()
    {
        _worker = workers.StartWorker("rdb-writer", Step);
        _worker.Wake();
    }

    /// <summary>
    /// Queues the next chunk of the RDB file for writing, and takes ownership of the buffer. Returns false if the queue is now full; the caller must then wait
    /// for the callback that reports free room.
    /// </summary>
    /// <param name="piece">The next bytes of the RDB.</param>
    /// <param name="isLast">Whether these are the final bytes of the RDB file.</param>
    /// <param name="needsNewestVersion">
    /// Whether the RDB's values need the newest format version; see <see cref="ChunkedRdbSnapshotWriter.NeedsNewestVersion"/>.
    /// </param>
    public bool Add(OutputBuffer piece, bool isLast, bool needsNewestVersion = false)
    {
        lock (_gate)
        {
            _pieces.Enqueue(piece);
            _waitingBytes += piece.Length;
            (_isLast, _needsNewestVersion) = (isLast, needsNewestVersion);
            _isStalled = _waitingBytes >= WaitingBytesMax && !isLast;
            _worker?.Wake();
            return !_isStalled;
        }
    }

    /// <summary>Cancels the writing of the RDB file, unless its commit has begun. No more data may be added afterwards.</summary>
    public void Cancel()
    {
        lock (_gate)
        {
            _isCancelled = true;
        }

        _worker?.Wake();
    }

    private WorkerNextStep Step()
    {
        try
        {
            if (!_hasBegun)
            {
                _hasBegun = true;
                file.Begin();
            }

            if (TakePiece(out var isOver) is { } piece)
            {
                Write(piece);
                return WorkerNextStep.Now;
            }

            if (!isOver)
            {
                return WorkerNextStep.WhenWoken;
            }

            if (!Volatile.Read(ref _isCancelled))
            {
                if (_needsNewestVersion)
                {
                    file.RaiseVersion();
                }

                file.Sync();
            }

            if (!enqueue(Commit))
            {
                Fail(Cancelled);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Fail(e.Message);
        }

        return WorkerNextStep.Never;
    }

    private void Fail(string error)
    {
        file.Discard();
        lock (_gate)
        {
            while (_pieces.TryDequeue(out var piece))
            {
                piece.Clear();
            }
        }

        finished(error);
    }

    private OutputBuffer? TakePiece(out bool isOver)
    {
        lock (_gate)
        {
            isOver = _isCancelled || _isLast;
            return !_isCancelled && _pieces.TryDequeue(out var piece) ? piece : null;
        }
    }

    private void Write(OutputBuffer piece)
    {
        foreach (var segment in piece)
        {
            file.Write(segment.Span);
        }

        var length = piece.Length;
        piece.Clear();
        bool wasStalled;
        lock (_gate)
        {
            _waitingBytes -= length;
            wasStalled = _isStalled && _waitingBytes < WaitingBytesMax / 2;
            if (wasStalled)
            {
                _isStalled = false;
            }
        }

        if (wasStalled)
        {
            wantMore();
        }
    }

    private void Commit()
    {
        if (Volatile.Read(ref _isCancelled))
        {
            Fail(Cancelled);
            return;
        }

        try
        {
            file.Commit();
            finished(null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Fail(e.Message);
        }
    }
}
