using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>A private certificate authority that issues test certificates, as PEM files in a temporary directory.</summary>
public sealed class TestCertificateAuthority : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly X509Certificate2 _authority;
    private readonly string? _url;

    /// <param name="parent">If given, this is an intermediate authority under that parent, and expires in five days.</param>
    /// <param name="url">If given, issued certificates name it as the address of their issuer, of OCSP and of the revocation list.</param>
    public TestCertificateAuthority(TestCertificateAuthority? parent = null, string? url = null)
    {
        _url = url;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(parent is null ? "CN=AkkaKv test authority" : "CN=intermediate", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        _authority = parent?.Sign(request, -2, 5).CopyWithPrivateKey(key)
            ?? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(30));
        CaFile = _directory.Write("ca.crt", _authority.ExportCertificatePem());
        Node = Issue("node");
    }

    /// <summary>The authority's own certificate.</summary>
    public string CaFile { get; }

    /// <summary>A certificate for 127.0.0.1 and localhost, for servers and clients.</summary>
    public (string CertFile, string KeyFile) Node { get; }

    /// <summary>The directory of the certificate and key files.</summary>
    public string Folder => _directory.FullName;

    /// <summary>The settings for a node with a TLS port that uses this authority's certificates.</summary>
    public string[] Settings(int tlsPort, params string[] more) =>
    [
        $"akkakv.gateway.tls-port={tlsPort}", $"akkakv.tls.cert-file={Node.CertFile}", $"akkakv.tls.key-file={Node.KeyFile}",
        $"akkakv.tls.ca-file={CaFile}", .. more,
    ];

    /// <summary>Arguments that make redis-cli use TLS and show a certificate.</summary>
    public string[] RedisCli => ["--tls", "--cacert", CaFile, "--cert", Node.CertFile, "--key", Node.KeyFile];

    /// <summary>Issues a certificate; returns the files of the certificate and of the key.</summary>
    /// <param name="name">The certificate's subject name, which is also used for its files.</param>
    /// <param name="password">The password that encrypts the private key; null for an unencrypted key.</param>
    /// <param name="host">The host name in the certificate; null for 127.0.0.1 and localhost.</param>
    /// <param name="daysLeft">Days until the certificate expires; negative if it has expired.</param>
    /// <param name="daysOld">Days since the certificate became valid; negative if it is not valid yet.</param>
    public (string CertFile, string KeyFile) Issue(string name, string? password = null, int daysLeft = 10, string? host = null, int daysOld = 2)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host ?? "localhost");
        names.AddUri(new Uri("spiffe://test/all"));
        names.AddUri(new Uri($"spiffe://test/{name}"));
        if (host is null)
        {
            names.AddIpAddress(IPAddress.Loopback);
        }

        if (_url is not null)
        {
            request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([$"{_url}/ocsp"], [$"{_url}/ca.cer"]));
            request.CertificateExtensions.Add(CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([$"{_url}/ca.crl"]));
        }

        request.CertificateExtensions.Add(names.Build());
        using var certificate = Sign(request, -daysOld, daysLeft < 0 ? -1 : daysLeft);
        var pem = password is null
            ? key.ExportPkcs8PrivateKeyPem()
            : key.ExportEncryptedPkcs8PrivateKeyPem(password, new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 10_000));
        return (_directory.Write($"{name}.crt", certificate.ExportCertificatePem()), _directory.Write($"{name}.key", pem));
    }

    /// <summary>TLS client options that trust only this test certificate authority.</summary>
    /// <param name="certificate">The client certificate to present; null for none.</param>
    public SslClientAuthenticationOptions Client((string CertFile, string KeyFile)? certificate = null) => new()
    {
        TargetHost = "localhost",
        ClientCertificateContext = certificate is { } files
            ? SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(files.CertFile, files.KeyFile), null, offline: true)
            : null,
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _authority },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    /// <inheritdoc/>
    public void Dispose()
    {
        _authority.Dispose();
        _directory.Dispose();
    }

    private X509Certificate2 Sign(CertificateRequest request, int firstDay, int lastDay)
    {
        // Identify the issuer by its key, because all test certificate authorities have the same name, as cert-manager's do after a renewal.
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        using var key = _authority.GetECDsaPrivateKey()!;
        var now = DateTimeOffset.UtcNow;
        return request.Create(
            _authority.SubjectName, X509SignatureGenerator.CreateForECDsa(key), now.AddDays(firstDay), now.AddDays(lastDay), RandomNumberGenerator.GetBytes(8));
    }
}
