using AkkaKv.Definitions.Parameters;
using AkkaKv.Network.Tls;

namespace AkkaKv.Settings;

/// <summary>Reads and checks <c>akkakv.tls</c>.</summary>
internal static class TlsSettingsReader
{
    internal static TlsSettings Read(SettingsReader reader) => new TlsSettings().With(reader) with
    {
        KeyPasswordSource = SourceOf(reader, Setting.TlsKeyPassword),
        ClientKeyPasswordSource = SourceOf(reader, Setting.TlsClientKeyPassword),
        ApplicationCertFile = reader.Text("akkakv.tls.application-cert-file"),
        ApplicationKeyFile = reader.Text("akkakv.tls.application-key-file"),
        VerifyNames = reader.Switch("akkakv.tls.verify-names"),
        HandshakeTimeout = reader.Duration("akkakv.tls.handshake-timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10)),
    };

    /// <summary>A copy of the TLS settings with the current values of those that CONFIG SET can change.</summary>
    internal static TlsSettings With(this TlsSettings tls, ISettingValues values) => tls with
    {
        CertFile = values.Get(Setting.TlsCertFile),
        KeyFile = values.Get(Setting.TlsKeyFile),
        KeyPassword = values.Get(Setting.TlsKeyPassword),
        ClientCertFile = values.Get(Setting.TlsClientCertFile),
        ClientKeyFile = values.Get(Setting.TlsClientKeyFile),
        ClientKeyPassword = values.Get(Setting.TlsClientKeyPassword),
        CaFile = values.Get(Setting.TlsCaFile),
        CaDir = values.Get(Setting.TlsCaDir),
        AuthClients = Enum.Parse<TlsClientAuth>(values.Get(Setting.TlsAuthClients), ignoreCase: true),
        AuthClientsUser = Enum.Parse<CertificateUserNameField>(values.Get(Setting.TlsAuthClientsUser), ignoreCase: true),
        Protocols = values.Get(Setting.TlsProtocols),
        Ciphers = values.Get(Setting.TlsCiphers),
        CipherSuites = values.Get(Setting.TlsCipherSuites),
        SessionCaching = values.Get(Setting.TlsSessionCaching),
    };

    /// <summary>Checks that the certificate files for the process's TLS ports and links are configured.</summary>
    internal static void Check(SettingsReader reader, TlsSettings tls, string? port, string? link)
    {
        if (tls.HasApplicationCertificate != (tls.ApplicationKeyFile.Length > 0))
        {
            var (missing, given) = tls.HasApplicationCertificate ? ("key", "cert") : ("cert", "key");
            reader.Report($"akkakv.tls.application-{missing}-file", $"expected a file, because akkakv.tls.application-{given}-file is set");
        }

        if (port is not null && (tls.CertFile.Length == 0 || tls.KeyFile.Length == 0))
        {
            reader.Report(tls.CertFile.Length == 0 ? "akkakv.tls.cert-file" : "akkakv.tls.key-file", $"expected a file, because {port} is set");
        }

        if (port is not null && tls.AuthClients != TlsClientAuth.No && !tls.HasAuthorities)
        {
            reader.Report("akkakv.tls.ca-file", "expected a file, or a directory in akkakv.tls.ca-dir, because akkakv.tls.auth-clients is not no");
        }
        else if (link is not null && !tls.HasAuthorities)
        {
            reader.Report("akkakv.tls.ca-file", $"expected a file, or a directory in akkakv.tls.ca-dir, because {link} is on");
        }
    }

    private static KeyPasswordSource? SourceOf(SettingsReader reader, Setting<string> password) =>
        reader.Secrets.Files.FirstOrDefault(file => file.Setting == password.Path) is { } found
            ? new KeyPasswordSource(found.Secret, found.Secret.Current)
            : null;
}
