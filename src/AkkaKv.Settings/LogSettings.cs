using AkkaKv.Commands.Parameters;

namespace AkkaKv.Settings;

/// <summary>The least severe messages that are logged.</summary>
public enum LogThreshold
{
    /// <summary>Everything.</summary>
    Debug,

    /// <summary>Redis's name for something between the two; the same as <see cref="Debug"/> here.</summary>
    Verbose,

    /// <summary>What happens in normal work.</summary>
    Info,

    /// <summary>What somebody should look at.</summary>
    Warning,

    /// <summary>What failed.</summary>
    Error,

    /// <summary>Nothing is logged.</summary>
    Nothing,
}

/// <summary>The form of log lines.</summary>
public enum LogFormat
{
    /// <summary><c>pid:role date level message</c>, as Redis writes them.</summary>
    Redis,

    /// <summary>One JSON object per line.</summary>
    Json,
}

/// <summary>Log lines: <c>akkakv.log</c>.</summary>
public sealed record LogSettings
{
    /// <summary>The least severe messages that are logged.</summary>
    public required LogThreshold Level { get; init; }

    /// <summary>The form of the lines.</summary>
    public required LogFormat Format { get; init; }

    /// <summary>The file that they go to; empty: standard output.</summary>
    public string File { get; init; } = "";

    /// <summary>The system's log, which may get them, too.</summary>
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
