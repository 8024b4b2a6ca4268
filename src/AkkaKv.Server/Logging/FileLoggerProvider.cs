using System.Collections.Concurrent;
using AkkaKv.Platform;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace AkkaKv.Server.Logging;

/// <summary>Writes log lines to a file. As in Redis, the file is opened for each line, so log rotation needs no signal.</summary>
/// <remarks>A thread of its own writes the lines, so that a stalled disk blocks no other.</remarks>
internal sealed class FileLoggerProvider : ILoggerProvider
{
    private static readonly TimeSpan FlushTimeMax = TimeSpan.FromSeconds(2);

    private readonly ConcurrentQueue<string> _lines = new();
    private readonly string _path;
    private readonly ConsoleFormatter _formatter;
    private readonly IBackgroundJobThread _writer;
    private volatile bool _isDisposed;

    public FileLoggerProvider(string path, ConsoleFormatter formatter)
    {
        (_path, _formatter) = (path, formatter);
        _writer = SystemBackgroundWorkRunner.Instance.StartWorker("log-writer", WriteNext);
    }

    public ILogger CreateLogger(string categoryName) => new FileLogger(this, categoryName);

    public void Dispose()
    {
        SystemBackgroundWorkRunner.Instance.WaitUntil(() => _lines.IsEmpty, FlushTimeMax);
        _isDisposed = true;
        _writer.Wake();
    }

    private void Write<TState>(in LogEntry<TState> entry)
    {
        if (_lines.Count >= NodeLogging.QueuedLinesMax)
        {
            return;
        }

        using var line = new StringWriter();
        _formatter.Write(entry, null, line);
        _lines.Enqueue(line.ToString());
        _writer.Wake();
    }

    private WorkerNextStep WriteNext()
    {
        if (!_lines.TryPeek(out string? line))
        {
            return _isDisposed ? WorkerNextStep.Never : WorkerNextStep.WhenWoken;
        }

        try
        {
            File.AppendAllText(_path, line);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // Drop the log line, because a full disk or a limit on the file's size must not stop the server. Writing the next line may succeed.
        }

        _lines.TryDequeue(out _);
        return WorkerNextStep.Now;
    }

    private sealed class FileLogger(FileLoggerProvider provider, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            provider.Write(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter));
    }
}
