using System.Net.Security;
using System.Security.Authentication;
using AkkaKv.Network.Tls;

namespace AkkaKv.Tests.Node;

/// <summary>Tests TLS versions and ciphers as redis.conf names them.</summary>
public sealed class TlsProtocolsTests
{
    [Theory]
    [InlineData("", SslProtocols.Tls12 | SslProtocols.Tls13)]
    [InlineData("TLSv1.3", SslProtocols.Tls13)]
    [InlineData("tlsv1.3  TLSv1.2", SslProtocols.Tls12 | SslProtocols.Tls13)]
    public void Version_names_are_case_insensitive(string text, SslProtocols expected) => Assert.Equal(expected, TlsProtocols.Versions(text));

    [Theory]
    [InlineData("TLSv1.1")]
    [InlineData("TLSv1.2,TLSv1.3")]
    [InlineData("SSLv3")]
    public void Old_and_unknown_versions_are_errors(string text) =>
        Assert.Equal("protocols", Assert.Throws<TlsConfigurationException>(() => TlsProtocols.Versions(text)).Setting);

    [Theory]
    [InlineData("ECDHE-RSA-AES128-GCM-SHA256", TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256)]
    [InlineData("ECDHE-ECDSA-CHACHA20-POLY1305", TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256)]
    [InlineData("DHE-RSA-AES256-GCM-SHA384", TlsCipherSuite.TLS_DHE_RSA_WITH_AES_256_GCM_SHA384)]
    [InlineData("ECDHE-RSA-AES256-SHA384", TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384)]
    [InlineData("AES128-SHA", TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA)]
    [InlineData("AES256-GCM-SHA384", TlsCipherSuite.TLS_RSA_WITH_AES_256_GCM_SHA384)]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256)]
    public void Ciphers_have_the_names_of_OpenSSL_or_the_standard(string name, TlsCipherSuite expected)
    {
#pragma warning disable CA1416 // The tests run where OpenSSL is.
        Assert.Equal(expected, TlsProtocols.Suites(name, "TLS_AES_128_GCM_SHA256")!.AllowedCipherSuites.Last());
#pragma warning restore CA1416
    }

    [Theory]
    [InlineData("HIGH")]
    [InlineData("!aNULL")]
    [InlineData("ECDHE-RSA-ROT13")]
    public void Groups_and_unknown_ciphers_are_errors(string name) =>
        Assert.Equal("ciphers", Assert.Throws<TlsConfigurationException>(() => TlsProtocols.Suites(name, "")).Setting);

    [Fact]
    public void Empty_cipher_lists_select_the_system_defaults() => Assert.Null(TlsProtocols.Suites("", ""));
}
