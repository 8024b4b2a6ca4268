using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// TLS of one process: who it is and whom it trusts. It can be changed while it is used: handshakes that begin afterwards are by the new certificates, connections that
/// are open stay. Used from any thread.
/// </summary>
public sealed class TlsContext
{
    /// <summary>The purpose "TLS server" of a certificate.</summary>
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private volatile State _state;

    /// <summary>Loads what the settings name.</summary>
    /// <exception cref="TlsFailure">It cannot be loaded.</exception>
    public TlsContext(TlsSettings settings) => _state = Load(settings);

    /// <summary>What is in force.</summary>
    public TlsSettings Settings => _state.Settings;

    /// <summary>The certificate that clients see, the separate one for outgoing links, and the authority that expires first; null where there is none.</summary>
    public (X509Certificate2? Server, X509Certificate2? Client, X509Certificate2? Authority) Certificates
    {
        get
        {
            var (server, client, authorities) = _state.Credentials;
            return (server?.TargetCertificate, client == server ? null : client?.TargetCertificate, authorities.MinBy(authority => authority.NotAfter));
        }
    }

    /// <summary>Raised on any thread with the reason for which a client's handshake failed.</summary>
    public event Action<string>? HandshakeFailed;

    /// <summary>Loads everything anew, also files that have kept their names. After an error everything stays as it was.</summary>
    /// <exception cref="TlsFailure">It cannot be loaded.</exception>
    public void Change(TlsSettings settings)
    {
        var state = Load(settings);
        if (_state.Server is not null && state.Server is null)
            throw new TlsFailure("cert-file", "the TLS port needs a certificate");
        _state = state;
    }

    /// <summary>Raises <see cref="HandshakeFailed"/>.</summary>
    internal void ReportFailure(string reason) => HandshakeFailed?.Invoke(reason);

    /// <summary>For a handshake with a client.</summary>
    internal SslServerAuthenticationOptions ServerOptions() =>
        _state.Server ?? throw new InvalidOperationException("A TLS port needs a certificate.");

    /// <summary>For a handshake with a server.</summary>
    /// <param name="host">The name that was connected to.</param>
    internal SslClientAuthenticationOptions ClientOptions(string host)
    {
        var state = _state;
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            EnabledSslProtocols = TlsProtocols.Versions(state.Settings.Protocols),
            CipherSuitesPolicy = state.Suites,
            ClientCertificateContext = state.Credentials.Client,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            CertificateChainPolicy = TrustOnly(state.Credentials.Authorities),
            RemoteCertificateValidationCallback = state.Settings.VerifyNames ? VerifyAll : VerifyChain,
        };
    }

    /// <summary>For a handshake with a process of this cluster that was called.</summary>
    /// <param name="isTrusted">Judges its certificate.</param>
    internal SslClientAuthenticationOptions NodeClientOptions(Func<X509Certificate?, X509Chain?, bool> isTrusted) => new()
    {
        TargetHost = "",
        EnabledSslProtocols = TlsProtocols.Versions(_state.Settings.Protocols),
        CipherSuitesPolicy = _state.Suites,
        ClientCertificateContext = NodeCertificate,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, chain, _) => isTrusted(certificate, chain),
    };

    /// <summary>For a handshake with a process of this cluster that has called.</summary>
    /// <inheritdoc cref="NodeClientOptions"/>
    internal SslServerAuthenticationOptions NodeServerOptions(Func<X509Certificate?, X509Chain?, bool> isTrusted) => new()
    {
        ServerCertificateContext = NodeCertificate,
        EnabledSslProtocols = TlsProtocols.Versions(_state.Settings.Protocols),
        CipherSuitesPolicy = _state.Suites,
        ClientCertificateRequired = true,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        RemoteCertificateValidationCallback = (_, certificate, chain, _) => isTrusted(certificate, chain),
        AllowRenegotiation = false,
    };

    private SslStreamCertificateContext NodeCertificate => _state.Credentials.Server ?? throw new InvalidOperationException("There is no certificate.");

    /// <summary>
    /// Why the owner of a certificate is no process of this cluster; null if it is one. It must be good for a server, which a certificate that was issued to a client is not
    /// if it says what it is for.
    /// </summary>
    /// <param name="certificate">What the other side has shown.</param>
    /// <param name="sent">The chain that came with it; its other certificates may be needed to get to an authority.</param>
    internal string? WhyNoNode(X509Certificate2 certificate, X509Chain? sent)
    {
        using var chain = new X509Chain { ChainPolicy = TrustOnly(_state.Credentials.Authorities) };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        if (sent is not null)
            chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        return chain.Build(certificate) ? null : Explain(chain);
    }

    private static State Load(TlsSettings settings)
    {
        var versions = TlsProtocols.Versions(settings.Protocols);
        var suites = TlsProtocols.Suites(settings.Ciphers, settings.CipherSuites);
        var credentials = TlsCredentials.Load(settings);
        if (credentials.Server is null)
            return new State(settings, credentials, suites, null);
        if (settings.AuthClients != TlsClientAuth.No && credentials.Authorities.Count == 0)
            throw new TlsFailure("ca-file", "clients have to show certificates, and no authority for them is given (ca-file, ca-dir)");
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = credentials.Server,
            EnabledSslProtocols = versions,
            CipherSuitesPolicy = suites,
            ClientCertificateRequired = settings.AuthClients != TlsClientAuth.No,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            CertificateChainPolicy = TrustOnly(credentials.Authorities),
            RemoteCertificateValidationCallback = settings.AuthClients switch
            {
                TlsClientAuth.No => static (_, _, _, _) => true,
                TlsClientAuth.Optional => static (stream, certificate, chain, errors) => certificate is null || VerifyAll(stream, certificate, chain, errors),
                _ => VerifyAll,
            },
            AllowTlsResume = settings.SessionCaching,
            AllowRenegotiation = false,
        };
        return new State(settings, credentials, suites, server);
    }

    /// <summary>Nobody is trusted because the system trusts them, and nothing is fetched from the network during a handshake.</summary>
    private static X509ChainPolicy TrustOnly(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    private static bool VerifyAll(object stream, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) => Verify(stream, chain, errors);

    private static bool VerifyChain(object stream, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        Verify(stream, chain, errors & ~SslPolicyErrors.RemoteCertificateNameMismatch);

    private static bool Verify(object stream, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None)
            return true;
        ((TlsStream)stream).Refusal =
            errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable) ? "the other side has shown no certificate"
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? "the certificate is not for this host"
            : Explain(chain);
        return false;
    }

    private static string Explain(X509Chain? chain) =>
        $"the certificate is not trusted: {string.Join(' ', chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct() ?? [])}";

    private sealed record State(TlsSettings Settings, TlsCredentials Credentials, CipherSuitesPolicy? Suites, SslServerAuthenticationOptions? Server);
}
