using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>Loads <see cref="TlsCredentials"/> from certificate and key files. Each instance is used only once.</summary>
internal sealed class TlsCredentialLoader(TlsSettings settings, TlsFiles files)
{
    private const string Encrypted = "ENCRYPTED";
    private const string Begin = "-----BEGIN CERTIFICATE-----";

    private TlsConfigurationException? _truncation;

    /// <summary>Loads the TLS certificate, key and CA files, skipping those that are not configured.</summary>
    /// <exception cref="TlsConfigurationException">A certificate or key file cannot be loaded.</exception>
    public TlsCredentials Load()
    {
        var server = LoadCertificate(
            "cert-file", settings.CertFile, "key-file", settings.KeyFile, ListPasswords(settings.KeyPassword, settings.KeyPasswordSource));
        var client = settings.ClientCertFile.Length == 0
            ? server
            : LoadCertificate("client-cert-file", settings.ClientCertFile, "client-key-file", settings.ClientKeyFile,
                ListPasswords(settings.ClientKeyPassword, settings.ClientKeyPasswordSource));
        var authorities = new X509Certificate2Collection();
        if (settings.CaFile.Length > 0)
        {
            authorities.AddRange(LoadCertificates("ca-file", settings.CaFile, Read("ca-file", settings.CaFile)));
        }

        if (settings.CaDir.Length > 0)
        {
            AddDirectory(authorities, settings.CaDir);
        }

        return new TlsCredentials(server, client, authorities, _truncation);
    }

    private static string[] ListPasswords(string parameter, KeyPasswordSource? source) =>
        [.. (source?.GetCandidates(parameter) ?? [parameter]).Where(password => password.Length > 0)];

    private static X509Certificate2 Decrypt(string certificate, string key, string[] passwords)
    {
        try
        {
            return X509Certificate2.CreateFromEncryptedPem(certificate, key, passwords[0]);
        }
        catch (CryptographicException) when (passwords.Length > 1)
        {
            return Decrypt(certificate, key, passwords[1..]);
        }
    }

    private SslStreamCertificateContext? LoadCertificate(string certSetting, string certFile, string keySetting, string keyFile, string[] passwords)
    {
        if (certFile.Length == 0)
        {
            return null;
        }

        var certificate = Read(certSetting, certFile);
        var chain = LoadCertificates(certSetting, certFile, certificate);
        if (keyFile.Length == 0)
        {
            throw new TlsConfigurationException(keySetting, $"the certificate {certFile} has no key: no file is given");
        }

        var key = Read(keySetting, keyFile);
        var isEncrypted = key.Contains(Encrypted, StringComparison.Ordinal);
        if (isEncrypted && passwords.Length == 0)
        {
            throw new TlsConfigurationException(keySetting, $"{keyFile} is encrypted, and no password is given");
        }

        if (key.Contains("Proc-Type:", StringComparison.Ordinal))
        {
            throw new TlsConfigurationException(keySetting, $"{keyFile} is encrypted in OpenSSL's old form; 'openssl pkcs8 -topk8' converts it");
        }

        try
        {
            var leaf = isEncrypted ? Decrypt(certificate, key, passwords) : X509Certificate2.CreateFromPem(certificate, key);

            // On Windows, reload the certificate through PKCS#12, because Windows TLS cannot use a private key that exists only in memory.
            if (OperatingSystem.IsWindows())
            {
                leaf = X509CertificateLoader.LoadPkcs12(leaf.Export(X509ContentType.Pkcs12), null);
            }

            chain.RemoveAt(0);
            return SslStreamCertificateContext.Create(leaf, chain, offline: true);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            // Add a hint about the password, because .NET reports a wrong password for an encrypted key as a malformed file.
            var hint = isEncrypted && e is CryptographicException ? " (it is encrypted: check its password)" : "";
            throw new TlsConfigurationException(keySetting, $"the key {keyFile} cannot be used with the certificate {certFile}{hint}: {e.Message}", e);
        }
    }

    private X509Certificate2Collection LoadCertificates(string setting, string file, string text)
    {
        try
        {
            var certificates = Import(setting, file, text);
            return certificates.Count > 0 ? certificates : throw new TlsConfigurationException(setting, $"{file} has no certificate in it");
        }
        catch (CryptographicException e)
        {
            throw new TlsConfigurationException(setting, $"{file} has no certificates that can be read: {e.Message}", e);
        }
    }

    /// <summary>.NET silently skips an incomplete certificate, which would make a truncated bundle look valid.</summary>
    private X509Certificate2Collection Import(string setting, string file, string text)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(text);
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (lines.Count(line => line == Begin) > certificates.Count || (lines is [.., var last] && Begin.StartsWith(last, StringComparison.Ordinal)))
        {
            _truncation ??= new TlsConfigurationException(setting, $"{file} has an incomplete certificate in it");
        }

        return certificates;
    }

    private void AddDirectory(X509Certificate2Collection authorities, string directory)
    {
        try
        {
            // Skip files that contain no PEM certificate, because the CA directory may hold other files too.
            foreach (var file in files.List(directory))
            {
                var text = files.ReadText(file);
                if (text.Contains(Begin, StringComparison.Ordinal))
                {
                    authorities.AddRange(Import("ca-dir", file, text));
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new TlsConfigurationException("ca-dir", $"the certificates of {directory} cannot be read: {e.Message}", e);
        }

        if (authorities.Count == 0)
        {
            throw new TlsConfigurationException("ca-dir", $"there are no certificates in {directory}");
        }
    }

    private string Read(string setting, string file)
    {
        try
        {
            return files.ReadText(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TlsConfigurationException(
                setting, e.Message.StartsWith($"{file} ", StringComparison.Ordinal) ? e.Message : $"{file} cannot be read: {e.Message}", e);
        }
    }
}
