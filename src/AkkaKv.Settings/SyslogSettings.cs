using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Settings;

/// <summary>A syslog facility, with syslog's numbers.</summary>
public enum SyslogFacility
{
    /// <summary>The syslog facility for any user program.</summary>
    User = 1,

    /// <summary>Syslog facility local0, one of eight that are reserved for local use.</summary>
    Local0 = 16,

    /// <summary>Syslog facility local1, reserved for local use.</summary>
    Local1,

    /// <summary>Syslog facility local2, reserved for local use.</summary>
    Local2,

    /// <summary>Syslog facility local3, reserved for local use.</summary>
    Local3,

    /// <summary>Syslog facility local4, reserved for local use.</summary>
    Local4,

    /// <summary>Syslog facility local5, reserved for local use.</summary>
    Local5,

    /// <summary>Syslog facility local6, reserved for local use.</summary>
    Local6,

    /// <summary>Syslog facility local7, reserved for local use.</summary>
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
