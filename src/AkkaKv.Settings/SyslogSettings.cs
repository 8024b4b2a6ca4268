using AkkaKv.Commands.Parameters;

namespace AkkaKv.Settings;

/// <summary>A syslog facility, with syslog's numbers.</summary>
public enum SyslogFacility
{
    /// <summary>Any program.</summary>
    User = 1,

    /// <summary>One of the eight facilities that are reserved for local use.</summary>
    Local0 = 16,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local1,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local2,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local3,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local4,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local5,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local6,

    /// <summary>See <see cref="Local0"/>.</summary>
    Local7,
}

/// <summary>The system's log: <c>akkakv.log.syslog</c>.</summary>
public sealed record SyslogSettings
{
    /// <summary>Whether log lines are also sent to syslog.</summary>
    public bool Enabled { get; init; }

    /// <summary>The program name in syslog lines.</summary>
    public string Ident { get; init; } = "redis";

    /// <summary>The facility of the syslog lines.</summary>
    public SyslogFacility Facility { get; init; } = SyslogFacility.Local0;

    internal static SyslogSettings Read(SettingsReader reader) => new()
    {
        Enabled = reader.Get(Setting.SyslogEnabled),
        Ident = reader.Get(Setting.SyslogIdent),
        Facility = Enum.Parse<SyslogFacility>(reader.Get(Setting.SyslogFacility), ignoreCase: true),
    };
}
