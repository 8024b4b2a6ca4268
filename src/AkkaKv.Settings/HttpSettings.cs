namespace AkkaKv.Settings;

/// <summary>The settings of the HTTP port that operators use for monitoring (<c>akkakv.http</c>).</summary>
public sealed record HttpSettings
{
    /// <summary>The address that the HTTP port listens on.</summary>
    public string Host { get; init; } = "127.0.0.1";

    /// <summary>The HTTP port to listen on; 0: none.</summary>
    public int Port { get; init; }

    /// <summary>The HTTPS port to listen on; 0: none.</summary>
    public int TlsPort { get; init; }

    /// <summary>A port at 127.0.0.1 that the process opens only if it is free; 0: none.</summary>
    public int LoopbackPort { get; init; }

    /// <summary>Whether users who log in at the page can read and change data, and whether the process keeps a history of its load.</summary>
    public bool ServesData { get; init; }

    /// <summary>Further host names under which browsers reach the page.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    internal static HttpSettings Read(SettingsReader reader) => new()
    {
        Host = reader.RequiredText("akkakv.http.host", "an address to listen on"),
        Port = reader.Port("akkakv.http.port", allowZero: true),
        TlsPort = reader.Port("akkakv.http.tls-port", allowZero: true),
        LoopbackPort = reader.Port("akkakv.http.loopback-port", allowZero: true),
        ServesData = reader.Switch("akkakv.http.data"),
        Names = reader.List("akkakv.http.names"),
    };
}
