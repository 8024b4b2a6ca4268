namespace AkkaKv.Engine.Host;

/// <summary>The TLS certificates currently in use; each is null if it is not configured.</summary>
/// <param name="Server">The certificate presented to clients.</param>
/// <param name="Client">The separate certificate for outgoing connections.</param>
/// <param name="Authority">The trusted CA certificate that expires first.</param>
public readonly record struct TlsCertificatesInfo(CertificateInfo? Server, CertificateInfo? Client, CertificateInfo? Authority);

/// <summary>The details of a certificate that INFO shows.</summary>
/// <param name="Serial">The certificate's serial number in hexadecimal digits.</param>
/// <param name="ExpiresAtSeconds">When the certificate expires, in Unix seconds.</param>
public sealed record CertificateInfo(string Serial, long ExpiresAtSeconds);
