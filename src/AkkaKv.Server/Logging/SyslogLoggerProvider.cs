using System.Runtime.InteropServices;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Server.Logging;

/// <summary>Writes log lines to syslog, which adds the time, the program's name and the process id.</summary>
internal sealed partial class SyslogLoggerProvider : ILoggerProvider
{
    /// <summary>The syslog socket on Linux.</summary>
    private const string Listener = "/dev/log";

    /// <summary>The openlog options LOG_PID, LOG_NDELAY and LOG_NOWAIT, the same as Redis uses.</summary>
    private const int Options = 0x01 | 0x08 | 0x10;

    /// <summary>The name for openlog, which keeps the pointer instead of copying the string.</summary>
    private readonly nint _ident;
    private readonly LogLineQueue<(int Priority, string Text)> _lines = new(line => Write(line.Priority, line.Text));

    private SyslogLoggerProvider(SyslogSettings settings)
    {
        _ident = Marshal.StringToCoTaskMemUTF8(settings.Ident);
        Open(_ident, Options, (int)settings.Facility << 3);
    }

    /// <summary>Opens the system's log.</summary>
    /// <param name="settings">The program name and facility for the syslog lines.</param>
    /// <param name="problem">A warning if syslog is unavailable; otherwise null.</param>
    /// <returns>The logger provider; null if this system has no syslog.</returns>
    public static SyslogLoggerProvider? Create(SyslogSettings settings, out string? problem)
    {
        problem = OperatingSystem.IsWindows() ? "This system has no syslog: the log goes only to standard output or the log file"
            : OperatingSystem.IsLinux() && !File.Exists(Listener) ? $"There is no {Listener}: syslog gets no lines until a syslog daemon listens there"
            : null;
        return OperatingSystem.IsWindows() ? null : new SyslogLoggerProvider(settings);
    }

    public ILogger CreateLogger(string categoryName) => new SyslogLogger(_lines);

    public void Dispose()
    {
        // closelog would wait for a call that still hangs.
        if (_lines.Close())
        {
            Close();
            Marshal.FreeCoTaskMem(_ident);
        }
    }

    /// <summary>Maps log levels to the syslog priorities that Redis uses. Redis has no error level above warning.</summary>
    private static int Priority(LogLevel level) => level switch
    {
        LogLevel.Trace or LogLevel.Debug => 7, // LOG_DEBUG
        LogLevel.Information => 5, // LOG_NOTICE
        LogLevel.Warning => 4, // LOG_WARNING
        _ => 3, // LOG_ERR
    };

    // Writes a line to syslog. The line is escaped and passed as the format string, because some platforms pass variadic arguments differently from fixed ones.
    private static void Write(int priority, string line) => Send(priority, line.Replace("%", "%%", StringComparison.Ordinal));

    [LibraryImport("libc", EntryPoint = "openlog")]
    private static partial void Open(nint ident, int options, int facility);

    [LibraryImport("libc", EntryPoint = "syslog", StringMarshalling = StringMarshalling.Utf8)]
    private static partial void Send(int priority, string format);

    [LibraryImport("libc", EntryPoint = "closelog")]
    private static partial void Close();

    private sealed class SyslogLogger(LogLineQueue<(int Priority, string Text)> lines) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            int priority = Priority(logLevel);
            lines.Add((priority, formatter(state, exception).ReplaceLineEndings("\\n")));
            foreach (string line in exception?.ToString().Split('\n') ?? [])
            {
                lines.Add((priority, line));
            }
        }
    }
}
