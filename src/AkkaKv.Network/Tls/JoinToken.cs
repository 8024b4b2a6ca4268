using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace AkkaKv.Network.Tls;

/// <summary>
/// The secret with which a machine joins. The cluster's secret and the key of its certificate authority follow from it, so every machine can issue its own
/// certificate, and none has a secret that the others lack.
/// </summary>
/// <remarks>
/// The token of a rotation has another prefix, and its authority has a name of its own. Certificates find their issuer by its name, so two authorities with
/// the same name could not be trusted together.
/// </remarks>
public sealed class JoinToken
{
    /// <summary>How the subject of every cluster's authority begins.</summary>
    public const string AuthorityNamePrefix = "CN=AkkaKv cluster";

    private const string FirstPrefix = "akkakv-";
    private const string RotatedPrefix = "akkakv2-";
    private const int FingerprintBytes = 16;
    private const int SecretBytes = 32;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>The certificates do not depend on the machines' dates. Only another token replaces them.</summary>
    private static readonly (DateTimeOffset From, DateTimeOffset Until) Validity =
        (new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero), new(2120, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private readonly string _prefix;
    private readonly byte[] _secret;

    private JoinToken(string prefix, byte[] secret) => (_prefix, _secret) = (prefix, secret);

    /// <summary>The token as it is stored.</summary>
    public string Text => _prefix + Convert.ToHexStringLower(_secret);

    /// <summary>Identifies the token, and reveals nothing of it.</summary>
    public string Fingerprint => Convert.ToHexStringLower(Derive("fingerprint"), 0, FingerprintBytes);

    /// <summary>Whether a rotation has made this token, and not the founding of a cluster.</summary>
    public bool IsFromRotation => _prefix == RotatedPrefix;

    /// <summary>The subject of the authority, and so the issuer of its certificates.</summary>
    public string AuthorityName => IsFromRotation ? $"{AuthorityNamePrefix} {Fingerprint}" : AuthorityNamePrefix;

    /// <summary>The value of <c>akkakv.cluster.secret</c>.</summary>
    public string ClusterSecret => Convert.ToHexStringLower(Derive("cluster secret"));

    /// <summary>Creates the token of a new cluster.</summary>
    public static JoinToken Create() => new(FirstPrefix, RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Creates a token that replaces another.</summary>
    public static JoinToken CreateForRotation() => new(RotatedPrefix, RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Reads a token, which may have white space around it; null if the text is none.</summary>
    public static JoinToken? Parse(string text)
    {
        string token = text.Trim();
        string prefix = token.StartsWith(RotatedPrefix, StringComparison.Ordinal) ? RotatedPrefix : FirstPrefix;
        return token.Length == prefix.Length + (2 * SecretBytes) && token.StartsWith(prefix, StringComparison.Ordinal)
            && token[prefix.Length..].All(char.IsAsciiHexDigitLower)
                ? new JoinToken(prefix, Convert.FromHexString(token[prefix.Length..]))
                : null;
    }

    /// <summary>The certificate of the authority, as PEM.</summary>
    public string ExportAuthority()
    {
        using X509Certificate2 authority = CreateAuthority();
        return authority.ExportCertificatePem();
    }

    /// <summary>Whether a PEM text has a certificate with the name of this token's authority.</summary>
    public bool IsAuthorityIn(string authorities)
    {
        var found = new X509Certificate2Collection();
        found.ImportFromPem(authorities);
        return found.Any(one => one.Subject == AuthorityName);
    }

    /// <summary>Issues a certificate with a new key. It logs its holder in as the default user at the data nodes. All three texts are PEM.</summary>
    public (string Authority, string Certificate, string Key) IssueCertificate()
    {
        using X509Certificate2 authority = CreateAuthority();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=default", key, HashAlgorithmName.SHA256)
            .Create(authority, Validity.From, Validity.Until, RandomNumberGenerator.GetBytes(16));
        return (authority.ExportCertificatePem(), certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The names and addresses for which a server's certificate was issued.</summary>
    public static IEnumerable<string> HostsOf(X509Certificate2 certificate) => certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
        .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())));

    /// <summary>Issues a server's certificate for host names and IP addresses. It names no user. The text is PEM, and ends with the new key.</summary>
    public string IssueForApplications(IEnumerable<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (string host in hosts)
        {
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        using X509Certificate2 authority = CreateAuthority();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("O=AkkaKv machine", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));

        // Each machine's ca.crt has another serial number, so only the key may identify the authority.
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        using X509Certificate2 certificate = request.Create(authority, Validity.From, Validity.Until, RandomNumberGenerator.GetBytes(16));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
    }

    /// <summary>
    /// Replaces the authority of an earlier release in a PEM text, because it lacks extensions that strict clients such as Python 3.13 demand. The key and the
    /// name stay, so either certificate verifies what the other has issued. Returns null if there is nothing to replace.
    /// </summary>
    public string? RenewAuthority(string authorities)
    {
        using X509Certificate2 renewed = CreateAuthority();
        var found = new X509Certificate2Collection();
        found.ImportFromPem(authorities);
        return found.Any(IsOutdated) ? string.Join('\n', found.Select(one => (IsOutdated(one) ? renewed : one).ExportCertificatePem())) : null;

        bool IsOutdated(X509Certificate2 one) =>
            one.GetPublicKeyString() == renewed.GetPublicKeyString() && !one.Extensions.OfType<X509KeyUsageExtension>().Any();
    }

    private X509Certificate2 CreateAuthority()
    {
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = Derive("certificate authority") });
        var request = new CertificateRequest(AuthorityName, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request.CreateSelfSigned(Validity.From, Validity.Until);
    }

    private byte[] Derive(string purpose) => HKDF.Expand(HashAlgorithmName.SHA256, _secret, SecretBytes, Encoding.ASCII.GetBytes(purpose));
}
