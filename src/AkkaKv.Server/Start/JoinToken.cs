using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace AkkaKv.Server.Start;

/// <summary>
/// The secret with which a machine joins. The cluster's secret and the key of its certificate authority follow from it, so every machine can issue its own
/// certificate, and none has a secret that the others lack.
/// </summary>
internal sealed class JoinToken
{
    private const string Prefix = "akkakv-";
    private const int SecretBytes = 32;

    /// <summary>The certificates do not depend on the machines' dates. Only another token replaces them.</summary>
    private static readonly (DateTimeOffset From, DateTimeOffset Until) Validity =
        (new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero), new(2120, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private readonly byte[] _secret;

    private JoinToken(byte[] secret) => _secret = secret;

    /// <summary>The token as it is stored.</summary>
    public string Text => Prefix + Convert.ToHexStringLower(_secret);

    /// <summary>The value of <c>akkakv.cluster.secret</c>.</summary>
    public string ClusterSecret => Convert.ToHexStringLower(Derive("cluster secret"));

    /// <summary>Creates the token of a new cluster.</summary>
    public static JoinToken Create() => new(RandomNumberGenerator.GetBytes(SecretBytes));

    /// <summary>Reads a token, which may have white space around it; null if the text is none.</summary>
    public static JoinToken? Parse(string text) =>
        text.Trim() is { Length: > 0 } token && token.Length == Prefix.Length + (2 * SecretBytes) && token.StartsWith(Prefix, StringComparison.Ordinal)
        && token[Prefix.Length..].All(char.IsAsciiHexDigitLower)
            ? new JoinToken(Convert.FromHexString(token[Prefix.Length..]))
            : null;

    /// <summary>Issues a certificate with a new key. It logs its holder in as the default user at the data nodes. All three texts are PEM.</summary>
    public (string Authority, string Certificate, string Key) IssueCertificate()
    {
        using var authorityKey = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = Derive("certificate authority") });
        var authorityRequest = new CertificateRequest("CN=AkkaKv cluster", authorityKey, HashAlgorithmName.SHA256);
        authorityRequest.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 authority = authorityRequest.CreateSelfSigned(Validity.From, Validity.Until);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=default", key, HashAlgorithmName.SHA256)
            .Create(authority, Validity.From, Validity.Until, RandomNumberGenerator.GetBytes(16));
        return (authority.ExportCertificatePem(), certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    private byte[] Derive(string purpose) => HKDF.Expand(HashAlgorithmName.SHA256, _secret, SecretBytes, Encoding.ASCII.GetBytes(purpose));
}
