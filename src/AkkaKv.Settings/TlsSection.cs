using AkkaKv.Network.Tls;
using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>Reads and checks <c>akkakv.tls</c>.</summary>
internal static class TlsSection
{
    internal static TlsSettings Read(SettingsReader reader)
    {
        const string At = "akkakv.tls";
        return new TlsSettings
        {
            CertFile = reader.Text($"{At}.cert-file"),
            KeyFile = reader.Text($"{At}.key-file"),
            KeyPassword = Password(reader, $"{At}.key-password"),
            ClientCertFile = reader.Text($"{At}.client-cert-file"),
            ClientKeyFile = reader.Text($"{At}.client-key-file"),
            ClientKeyPassword = Password(reader, $"{At}.client-key-password"),
            CaFile = reader.Text($"{At}.ca-file"),
            CaDir = reader.Text($"{At}.ca-dir"),
            AuthClients = reader.Choice($"{At}.auth-clients", TlsSettings.ClientAuthWords),
            Protocols = reader.Text($"{At}.protocols"),
            Ciphers = reader.Text($"{At}.ciphers"),
            CipherSuites = reader.Text($"{At}.ciphersuites"),
            SessionCaching = reader.Switch($"{At}.session-caching"),
            VerifyNames = reader.Switch($"{At}.verify-names"),
            HandshakeTimeout = reader.Duration($"{At}.handshake-timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(10)),
        };
    }

    /// <summary>A rule over several settings: what a process with these ports and links needs.</summary>
    internal static void Check(SettingsReader reader, TlsSettings tls, string? port, string? link)
    {
        if (port is not null && (tls.CertFile.Length == 0 || tls.KeyFile.Length == 0))
            reader.Report(tls.CertFile.Length == 0 ? "akkakv.tls.cert-file" : "akkakv.tls.key-file", $"expected a file, because {port} is set");
        if (port is not null && tls.AuthClients != TlsClientAuth.No && !tls.TrustsSomebody)
            reader.Report("akkakv.tls.ca-file", "expected a file, or a directory in akkakv.tls.ca-dir, because akkakv.tls.auth-clients is not no");
        else if (link is not null && !tls.TrustsSomebody)
            reader.Report("akkakv.tls.ca-file", $"expected a file, or a directory in akkakv.tls.ca-dir, because {link} is on");
    }

    /// <summary>The password itself, or what stands in the file whose name is in PATH-file.</summary>
    private static string Password(SettingsReader reader, string path)
    {
        string given = reader.Text(path);
        string file = reader.Text($"{path}-file");
        if (file.Length == 0)
            return given;
        if (given.Length > 0)
            reader.Report($"{path}-file", $"expected nothing, because {path} is given");
        try
        {
            return reader.Disk.ReadAllText(file).TrimEnd('\r', '\n');
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            reader.Report($"{path}-file", $"expected a file that can be read: {exception.Message}");
            return "";
        }
    }
}
