using System.Net.Security;
using System.Security.Authentication;

namespace AkkaKv.Network.Tls;

/// <summary>Parses TLS versions and ciphers in the OpenSSL notation that Redis's configuration uses.</summary>
internal static class TlsProtocols
{
    /// <summary>The TLS 1.2 ciphers to offer if only TLS 1.3 suites are configured: those with forward secrecy and authenticated encryption.</summary>
    private const string DefaultCiphers =
        "ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305:ECDHE-ECDSA-AES128-GCM-SHA256:"
            + "ECDHE-RSA-AES128-GCM-SHA256";

    private const string DefaultCipherSuites = "TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256";

    /// <summary>Parses TLS versions such as "TLSv1.2 TLSv1.3", in any case and order; an empty text means both.</summary>
    /// <exception cref="TlsConfigurationException">A version is unknown, or older than 1.2.</exception>
    public static SslProtocols Versions(string text)
    {
        var versions = SslProtocols.None;
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            versions |= word.ToUpperInvariant() switch
            {
                "TLSV1.2" => SslProtocols.Tls12,
                "TLSV1.3" => SslProtocols.Tls13,
                "TLSV1" or "TLSV1.1" => throw new TlsConfigurationException("protocols", $"'{word}' is not secure any more; expected TLSv1.2 and TLSv1.3"),
                _ => throw new TlsConfigurationException(
                    "protocols", $"Invalid tls-protocols specified. Use a combination of 'TLSv1.2' and 'TLSv1.3', found '{word}'"),
            };
        }

        return versions == SslProtocols.None ? SslProtocols.Tls12 | SslProtocols.Tls13 : versions;
    }

    /// <summary>The suites that may be used; null for the system's own choice.</summary>
    /// <exception cref="TlsConfigurationException">A cipher name is unknown, or the system does not let programs choose ciphers.</exception>
    public static CipherSuitesPolicy? Suites(string ciphers, string cipherSuites)
    {
        if (ciphers.Length == 0 && cipherSuites.Length == 0)
        {
            return null;
        }

        List<TlsCipherSuite> suites = [];
        foreach (var name in Names(cipherSuites.Length == 0 ? DefaultCipherSuites : cipherSuites))
        {
            suites.Add(Named("ciphersuites", name, name));
        }

        foreach (var name in Names(ciphers.Length == 0 ? DefaultCiphers : ciphers))
        {
            suites.Add(Named("ciphers", name, StandardName(name)));
        }

        try
        {
#pragma warning disable CA1416 // Unsupported systems throw, which is handled below.
            return new CipherSuitesPolicy(suites);
#pragma warning restore CA1416
        }
        catch (PlatformNotSupportedException e)
        {
            throw new TlsConfigurationException("ciphers", "this system does not let programs choose ciphers", e);
        }
    }

    private static string[] Names(string list) => list.Split([':', ' ', ','], StringSplitOptions.RemoveEmptyEntries);

    private static TlsCipherSuite Named(string setting, string given, string standard) =>
        standard.StartsWith("TLS_", StringComparison.Ordinal) && Enum.TryParse<TlsCipherSuite>(standard, out var suite)
            ? suite
            : throw new TlsConfigurationException(setting, $"'{given}' is not the name of a cipher; groups and exclusions (HIGH, !aNULL) are not understood");

    /// <summary>
    /// Translate an OpenSSL cipher name to its standard name: ECDHE-RSA-AES128-GCM-SHA256 becomes TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. The key exchange
    /// defaults to RSA, and the mode to CBC.
    /// </summary>
    private static string StandardName(string name)
    {
        if (name.StartsWith("TLS_", StringComparison.Ordinal))
        {
            return name;
        }

        var exchange = Array.Find(["ECDHE-ECDSA-", "ECDHE-RSA-", "DHE-RSA-"], prefix => name.StartsWith(prefix, StringComparison.Ordinal)) ?? "";
        var cipher = name[exchange.Length..].Replace("AES128", "AES_128", StringComparison.Ordinal).Replace("AES256", "AES_256", StringComparison.Ordinal)
            .Replace('-', '_');
        if (cipher == "CHACHA20_POLY1305")
        {
            cipher += "_SHA256";
        }
        else if (!cipher.Contains("GCM", StringComparison.Ordinal) && !cipher.Contains("CCM", StringComparison.Ordinal))
        {
            cipher = cipher.Replace("_SHA", "_CBC_SHA", StringComparison.Ordinal);
        }

        return $"TLS_{(exchange.Length == 0 ? "RSA" : exchange.TrimEnd('-').Replace('-', '_'))}_WITH_{cipher}";
    }
}
