using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>The field of a client's certificate that names its user (tls-auth-clients-user).</summary>
public enum CertificateUserNameField
{
    /// <summary>Client certificates are not used to log users in.</summary>
    Off,

    /// <summary>The user name is the first common name of the certificate's subject.</summary>
    CN,

    /// <summary>The user names are the URIs among the certificate's subject alternative names.</summary>
    Uri,
}

/// <summary>
/// Reads user names from a certificate. <see cref="X509Certificate2.GetNameInfo"/> will not do: it falls back to other fields, and returns only one URI.
/// </summary>
/// <remarks>
/// Of several URIs, the first that names an enabled user logs the client in. An unknown or disabled user gives an ACL LOG entry with the reason tls-cert.
/// </remarks>
internal static class CertificateNames
{
    private const string CommonName = "2.5.4.3";
    private const string AlternativeNames = "2.5.29.17";

    /// <summary>The ASN.1 tag of a URI among a certificate's subject alternative names (uniformResourceIdentifier in RFC 5280).</summary>
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>Returns the user names in a certificate's field, in the certificate's order; none if the field is missing or malformed.</summary>
    public static IReadOnlyList<string> Of(X509Certificate2 certificate, CertificateUserNameField field)
    {
        try
        {
            return field switch
            {
                CertificateUserNameField.CN => [.. CommonNames(certificate).Take(1)],
                CertificateUserNameField.Uri => [.. Uris(certificate)],
                _ => [],
            };
        }
        catch (Exception e) when (e is AsnContentException or CryptographicException)
        {
            return [];
        }
    }

    private static IEnumerable<string> CommonNames(X509Certificate2 certificate) => certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false)
        .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonName).Select(part => part.GetSingleElementValue())
        .OfType<string>();

    private static IEnumerable<string> Uris(X509Certificate2 certificate)
    {
        if (certificate.Extensions[AlternativeNames] is not { } extension)
        {
            yield break;
        }

        var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag() == UriTag)
            {
                yield return names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag);
            }
            else
            {
                names.ReadEncodedValue();
            }
        }
    }
}
