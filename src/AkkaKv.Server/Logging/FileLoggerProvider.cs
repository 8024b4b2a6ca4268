using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace AkkaKv.Server.Logging;

/// <summary>Writes log lines to a file. As in Redis, the file is opened for each line, so log rotation needs no signal.</summary>
internal sealed class FileLoggerProvider(string path, ConsoleFormatter formatter) : ILoggerProvider
{
    private readonly LogLineQueue<string> _lines = new(line => Append(path, line));

    public ILogger CreateLogger(string categoryName) => new FileLogger(this, categoryName);

    public void Dispose() => _lines.Close();

    private void Write<TState>(in LogEntry<TState> entry)
    {
        using var line = new StringWriter();
        formatter.Write(entry, null, line);
        _lines.Add(line.ToString());
    }

    private static void Append(string path, string line)
    {
        try
        {
            File.AppendAllText(path, line);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            // Drop the log line, because a full disk or a limit on the file's size must not stop the server. Writing the next line may succeed.
        }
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
