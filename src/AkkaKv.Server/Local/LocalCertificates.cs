using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.Hocon;
using AkkaKv.Network.Tls;

namespace AkkaKv.Server.Local;

/// <summary>
/// The certificates of a local topology with TLS: a generated authority, and one certificate for all processes and clients. The authority's key is discarded,
/// so no further certificate can be issued. Files from an earlier start are reused.
/// </summary>
internal sealed class LocalCertificates
{
    private static readonly TimeSpan Validity = TimeSpan.FromDays(3650);

    private LocalCertificates(string directory)
    {
        CaFile = Path.Combine(directory, "ca.crt");
        CertFile = Path.Combine(directory, "node.crt");
        KeyFile = Path.Combine(directory, "node.key");
    }

    /// <summary>The file with the generated authority's certificate.</summary>
    public string CaFile { get; }

    /// <summary>The certificate for 127.0.0.1 and localhost.</summary>
    public string CertFile { get; }

    /// <summary>The private key file of <see cref="CertFile"/>.</summary>
    public string KeyFile { get; }

    /// <summary>The TLS settings in HOCON, for every process of the local topology.</summary>
    public string Hocon => $"tls {{ ca-file = {HoconText.Quote(CaFile)}, cert-file = {HoconText.Quote(CertFile)}, key-file = {HoconText.Quote(KeyFile)} }}";

    /// <summary>The options that redis-cli and <c>akkakv cli</c> need to connect.</summary>
    public string[] RedisCliOptions => ["--tls", "--cacert", CaFile, "--cert", CertFile, "--key", KeyFile];

    /// <summary>Creates the certificate files, or reuses existing ones.</summary>
    public static LocalCertificates In(string directory)
    {
        var certificates = new LocalCertificates(directory);
        if (!File.Exists(certificates.KeyFile))
        {
            certificates.Create();
        }

        return certificates;
    }

    /// <summary>The TLS context for this process's own connections to the processes of the local topology.</summary>
    public TlsContext ToContext() => new(new TlsSettings { CaFile = CaFile, CertFile = CertFile, KeyFile = KeyFile });

    private void Create()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var authorityRequest = new CertificateRequest("CN=akkakv local", authorityKey, HashAlgorithmName.SHA256);
        authorityRequest.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 authority = authorityRequest.CreateSelfSigned(now.AddDays(-1), now + Validity);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.Create(authority, authority.NotBefore, authority.NotAfter, RandomNumberGenerator.GetBytes(16));

        File.WriteAllText(CaFile, authority.ExportCertificatePem());
        File.WriteAllText(CertFile, certificate.ExportCertificatePem());
        var access = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            access.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var writer = new StreamWriter(KeyFile, access);
        writer.Write(key.ExportPkcs8PrivateKeyPem());
    }
}
