using System.Collections.Concurrent;
using AkkaKv.Platform;

namespace AkkaKv.Server.Logging;

/// <summary>Writes log lines on a thread of its own, so that a stalled disk or syslog daemon blocks no other. A full queue drops lines.</summary>
internal sealed class LogLineQueue<TLine>
{
    private const int FlushSecondsMax = 2;

    private readonly ConcurrentQueue<TLine> _lines = new();
    private readonly Action<TLine> _write;
    private readonly IBackgroundJobThread _writer;
    private volatile bool _isClosed;

    public LogLineQueue(Action<TLine> write)
    {
        _write = write;
        _writer = SystemBackgroundWorkRunner.Instance.StartWorker("log-writer", WriteNext);
    }

    public void Add(TLine line)
    {
        if (_lines.Count < NodeLogging.QueuedLinesMax)
        {
            _lines.Enqueue(line);
            _writer.Wake();
        }
    }

    /// <summary>Waits briefly for the queued lines. Returns whether all were written.</summary>
    public bool Close()
    {
        bool isWritten = SystemBackgroundWorkRunner.Instance.WaitUntil(() => _lines.IsEmpty, TimeSpan.FromSeconds(FlushSecondsMax));
        _isClosed = true;
        _writer.Wake();
        return isWritten;
    }

    private WorkerNextStep WriteNext()
    {
        if (!_lines.TryPeek(out TLine? line))
        {
            return _isClosed ? WorkerNextStep.Never : WorkerNextStep.WhenWoken;
        }

        _write(line);
        _lines.TryDequeue(out _);
        return WorkerNextStep.Now;
    }
}
