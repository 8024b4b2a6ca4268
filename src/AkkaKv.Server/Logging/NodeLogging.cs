using AkkaKv.Configuration;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

namespace AkkaKv.Server.Logging;

/// <summary>Sets up logging to standard output or a file, and optionally to syslog, with the configured format and minimum severity.</summary>
internal static class NodeLogging
{
    /// <summary>The category of the process's own log lines.</summary>
    public const string ProcessCategory = NodeProcess.LogCategory;

    /// <summary>Lines are dropped while so many wait for a stalled disk or pipe.</summary>
    public const int QueuedLinesMax = 20_000;

    /// <summary>Creates the loggers of a node. Disposing the factory flushes the queued lines.</summary>
    public static ILoggerFactory Create(LogSettings settings)
    {
        LogLevel level = settings.Level switch
        {
            LogThreshold.Debug or LogThreshold.Verbose => LogLevel.Debug,
            LogThreshold.Info => LogLevel.Information,
            LogThreshold.Warning => LogLevel.Warning,
            LogThreshold.Nothing => LogLevel.None,
            _ => LogLevel.Error,
        };
        ConsoleFormatter formatter = settings.Format == LogFormat.Json ? new JsonLineFormatter() : new RedisLineFormatter();
        LoggerFactory loggers = Create(level, settings.File.Length > 0 ? new FileLoggerProvider(settings.File, formatter) : ForConsole(formatter));
        if (settings.Syslog.Enabled)
        {
            AddSyslog(loggers, settings.Syslog);
        }

        return loggers;
    }

    private static void AddSyslog(LoggerFactory loggers, SyslogSettings settings)
    {
        if (SyslogLoggerProvider.Create(settings, out string? problem) is { } provider)
        {
            loggers.AddProvider(provider);
        }

        if (problem is not null)
        {
            NodeLog.Doubt(loggers.CreateLogger(ProcessCategory), problem);
        }
    }

    /// <summary>
    /// Builds the logger factory without <see cref="LoggerFactory.Create"/>, whose dependency injection container would take a tenth of a node's start time.
    /// The factory filters only the process's own log lines; actors filter theirs before logging, so that CONFIG SET loglevel can change the level.
    /// </summary>
    private static LoggerFactory Create(LogLevel level, ILoggerProvider provider)
    {
        var filter = new LoggerFilterOptions { MinLevel = LogLevel.Debug, Rules = { new LoggerFilterRule(null, ProcessCategory, level, null) } };
        var factory = new LoggerFactory([], filter);
        // Add the log provider after creating the logger factory. The factory does not dispose providers passed to its constructor, so their last log lines
        // would be lost at exit.
        factory.AddProvider(provider);
        return factory;
    }

    private static ConsoleLoggerProvider ForConsole(ConsoleFormatter formatter) =>
        new(
            new ConstantLoggerOptions(
                new() { FormatterName = formatter.Name, MaxQueueLength = QueuedLinesMax, QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite }),
            [formatter]);

    /// <summary>Console logger options that never change.</summary>
    private sealed class ConstantLoggerOptions(ConsoleLoggerOptions value) : IOptionsMonitor<ConsoleLoggerOptions>
    {
        public ConsoleLoggerOptions CurrentValue => value;

        public ConsoleLoggerOptions Get(string? name) => value;

        public IDisposable? OnChange(Action<ConsoleLoggerOptions, string?> listener) => null;
    }
}
