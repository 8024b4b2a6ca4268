using AkkaKv.Commands.Parameters;

namespace AkkaKv.Settings;

/// <summary>What kind of program a line of the system's log is from, by syslog's numbers.</summary>
public enum SyslogFacility
{
    /// <summary>Any program.</summary>
    User = 1,

    /// <summary>One of eight that the operator gives a meaning.</summary>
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
    /// <summary>Whether it gets the log lines.</summary>
    public bool Enabled { get; init; }

    /// <summary>The name that they have there.</summary>
    public string Ident { get; init; } = "redis";

    /// <summary>The facility that they have there.</summary>
    public SyslogFacility Facility { get; init; } = SyslogFacility.Local0;

    internal static SyslogSettings Read(SettingsReader reader) => new()
    {
        Enabled = reader.Get(Setting.SyslogEnabled),
        Ident = reader.Get(Setting.SyslogIdent),
        Facility = Enum.Parse<SyslogFacility>(reader.Get(Setting.SyslogFacility), ignoreCase: true),
    };
}
