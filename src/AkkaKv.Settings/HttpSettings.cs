namespace AkkaKv.Settings;

/// <summary>The settings of the HTTP port that operators use for monitoring (<c>akkakv.http</c>).</summary>
public sealed record HttpSettings
{
    /// <summary>The address that the HTTP port listens on.</summary>
    public string Host { get; init; } = "127.0.0.1";

    /// <summary>The HTTP port to listen on; 0: none.</summary>
    public int Port { get; init; }

    internal static HttpSettings Read(SettingsReader reader) => new()
    {
        Host = reader.RequiredText("akkakv.http.host", "an address to listen on"),
        Port = reader.Port("akkakv.http.port", allowZero: true),
    };
}
