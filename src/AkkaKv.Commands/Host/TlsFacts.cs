namespace AkkaKv.Commands.Host;

/// <summary>The certificates in force; null where none is configured.</summary>
/// <param name="Server">The one that clients see.</param>
/// <param name="Client">The separate one for outgoing links.</param>
/// <param name="Authority">The trusted authority that expires first.</param>
public readonly record struct TlsFacts(CertificateFacts? Server, CertificateFacts? Client, CertificateFacts? Authority);

/// <summary>What INFO shows of a certificate.</summary>
/// <param name="Serial">Its serial number in hexadecimal digits.</param>
/// <param name="ExpiresAtSeconds">Unix seconds.</param>
public sealed record CertificateFacts(string Serial, long ExpiresAtSeconds);
