using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings;

/// <summary>The least severe messages that are logged.</summary>
public enum LogThreshold
{
    /// <summary>All messages are logged, including debug messages.</summary>
    Debug,

    /// <summary>Redis's level between debug and notice; here the same as <see cref="Debug"/>.</summary>
    Verbose,

    /// <summary>Events of normal operation are logged, as well as warnings and errors.</summary>
    Info,

    /// <summary>Only problems that an operator should check, and failures, are logged.</summary>
    Warning,

    /// <summary>Only failures are logged.</summary>
    Error,

    /// <summary>Nothing is logged.</summary>
    Nothing,
}

/// <summary>The form of log lines.</summary>
public enum LogFormat
{
    /// <summary><c>pid:role date level message</c>, as Redis writes them.</summary>
    Redis,

    /// <summary>Each log line is written as one JSON object.</summary>
    Json,
}

/// <summary>The logging settings: <c>akkakv.log</c>.</summary>
public sealed record LogSettings
{
    /// <summary>The least severe messages that are logged.</summary>
    public required LogThreshold Level { get; init; }

    /// <summary>The format of the log lines.</summary>
    public required LogFormat Format { get; init; }

    /// <summary>The log file; empty: standard output.</summary>
    public string File { get; init; } = "";

    /// <summary>The settings for also logging to syslog.</summary>
    public SyslogSettings Syslog { get; init; } = new();

    internal static LogSettings Read(SettingsReader reader) => new()
    {
        File = reader.Get(Setting.LogFile),
        Syslog = SyslogSettings.Read(reader),
        Level = reader.Choice("akkakv.log.level", ("debug", LogThreshold.Debug), ("verbose", LogThreshold.Verbose), ("info", LogThreshold.Info),
            ("warning", LogThreshold.Warning), ("error", LogThreshold.Error), ("nothing", LogThreshold.Nothing)),
        Format = reader.Choice("akkakv.log.format", ("redis", LogFormat.Redis), ("json", LogFormat.Json)),
    };
}
