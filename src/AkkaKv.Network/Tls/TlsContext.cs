using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AkkaKv.Network.Tls;

/// <summary>
/// The TLS certificates and trusted authorities of one process. They can be changed while in use: later handshakes use the new ones, and open connections stay.
/// Safe from any thread.
/// </summary>
public sealed class TlsContext
{
    /// <summary>The extended key usage OID that marks a certificate as valid for TLS server authentication.</summary>
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private readonly Lock _changing = new();
    private volatile LoadedTlsState _state;

    /// <summary>Loads the files that the settings name.</summary>
    /// <exception cref="TlsConfigurationException">A certificate, key or other TLS setting cannot be loaded.</exception>
    public TlsContext(TlsSettings settings) => _state = LoadFromDisk(settings);

    /// <summary>The current TLS settings.</summary>
    public TlsSettings Settings => _state.Settings;

    /// <summary>Whether a certificate or key file is a pipe. Reading a pipe again would find nothing, or block.</summary>
    public bool HasPipe => _state.HasPipe;

    /// <summary>
    /// The server certificate, the separate client certificate for outgoing connections, and the CA certificate that expires first. Each is null if there is
    /// none.
    /// </summary>
    public (X509Certificate2? Server, X509Certificate2? Client, X509Certificate2? Authority) Certificates
    {
        get
        {
            var (server, client, authorities, _) = _state.Credentials;
            return (server?.TargetCertificate, client == server ? null : client?.TargetCertificate, Earliest(authorities));
        }
    }

    /// <summary>
    /// The certificate that expires first in each of the server chain, the client chain and the trusted authorities. Unlike in <see cref="Certificates"/>, it
    /// may be an intermediate certificate.
    /// </summary>
    public (X509Certificate2? Server, X509Certificate2? Client, X509Certificate2? Authority) FirstToExpire
    {
        get
        {
            var credentials = _state.Credentials;
            return (Earliest(credentials.ServerChain), Earliest(credentials.ClientChain), Earliest(credentials.Authorities));
        }
    }

    /// <summary>The open connections, if those of a dropped authority are to be closed. Set it before the first handshake.</summary>
    public TlsLinks? Links { get; set; }

    /// <summary>Raised after <see cref="Change"/> or <see cref="ChangeOptions"/> has applied new TLS settings, on the thread that called it.</summary>
    public event Action? SettingsChanged;

    /// <summary>Raised on any thread with the reason for which a client's handshake failed.</summary>
    public event Action<string>? HandshakeFailed;

    /// <summary>
    /// Applies new TLS settings and loads all certificates and keys again, even those whose paths are unchanged. On an error, the old settings stay in effect.
    /// </summary>
    /// <param name="settings">The new settings.</param>
    /// <param name="files">The contents of the files that they name.</param>
    /// <param name="hasPipe">The new value of <see cref="HasPipe"/>.</param>
    /// <exception cref="TlsConfigurationException">A certificate, key or other TLS setting cannot be loaded.</exception>
    public void Change(TlsSettings settings, TlsFiles files, bool hasPipe)
    {
        lock (_changing)
        {
            var state = Load(settings, files) with { HasPipe = hasPipe };
            if (_state.Server is not null && state.Server is null)
            {
                throw new TlsConfigurationException("cert-file", "the TLS port needs a certificate");
            }

            ReloadedCertificateValidator.Check(_state.Credentials, state.Credentials, settings, DateTimeOffset.UtcNow);
            _state = state;
        }

        SettingsChanged?.Invoke();
    }

    /// <summary>Applies new TLS settings that name the same files, and keeps the loaded certificates. On an error, the old settings stay in effect.</summary>
    /// <exception cref="TlsConfigurationException">A setting is invalid.</exception>
    public void ChangeOptions(TlsSettings settings)
    {
        lock (_changing)
        {
            _state = Combine(settings, _state.Credentials) with { HasPipe = _state.HasPipe };
        }

        SettingsChanged?.Invoke();
    }

    /// <summary>
    /// Applies new contents of the configured certificate and key files. Returns false if the certificates are unchanged, or if <see cref="Change"/> was called
    /// since the files were read.
    /// </summary>
    /// <param name="readFor">The value that <see cref="Settings"/> had before the certificate files were read, used to detect a concurrent change.</param>
    /// <param name="files">The new contents of the certificate and key files.</param>
    /// <param name="now">The time at which new certificates must be valid.</param>
    /// <exception cref="TlsConfigurationException">The new certificate files cannot be used; the old certificates stay in use.</exception>
    public bool Reload(TlsSettings readFor, TlsFiles files, DateTimeOffset now)
    {
        lock (_changing)
        {
            if (!ReferenceEquals(readFor, _state.Settings))
            {
                return false;
            }

            var state = Load(readFor, files);
            if (!ReloadedCertificateValidator.Check(_state.Credentials, state.Credentials, readFor, now))
            {
                return false;
            }

            var kept = state.Credentials.Authorities.Select(authority => authority.GetPublicKeyString()).ToHashSet();
            var dropsAuthority = _state.Credentials.Authorities.Any(authority => !kept.Contains(authority.GetPublicKeyString()));
            _state = state;
            if (dropsAuthority)
            {
                Links?.OnAuthorityDropped();
            }

            return true;
        }
    }

    /// <summary>Reads the files, and returns whether they have the certificates that are in use.</summary>
    /// <exception cref="TlsConfigurationException">The files cannot be used.</exception>
    public bool HasLoadedItsFiles()
    {
        var state = _state;
        return state.HasPipe
            || !ReloadedCertificateValidator.Check(state.Credentials, LoadFromDisk(state.Settings).Credentials, state.Settings, DateTimeOffset.UtcNow);
    }

    /// <summary>Loads the context for applications and browsers, which follows this one's options. Without a certificate for them, it is this one.</summary>
    /// <exception cref="TlsConfigurationException">Their certificate or key cannot be loaded.</exception>
    public TlsContext LoadForApplications()
    {
        if (!Settings.HasApplicationCertificate)
        {
            return this;
        }

        try
        {
            var applications = new TlsContext(Settings.ForApplications());
            applications.HandshakeFailed += ReportFailure;
            SettingsChanged += () => applications.ChangeOptions(Settings.ForApplications());
            return applications;
        }
        catch (TlsConfigurationException failure)
        {
            throw new TlsConfigurationException($"application-{failure.Setting}", failure.Message, failure);
        }
    }

    /// <summary>Whether this process's certificate would be accepted by a peer that trusts the same certificate authorities.</summary>
    public bool TrustsOwnCertificate()
    {
        var credentials = _state.Credentials;
        using var chain = new X509Chain { ChainPolicy = TrustOnly(credentials.Authorities) };
        chain.ChainPolicy.ExtraStore.AddRange(credentials.ServerChain);
        return credentials.Server is { } own && chain.Build(own.TargetCertificate);
    }

    /// <summary>Raises <see cref="HandshakeFailed"/>.</summary>
    internal void ReportFailure(string reason) => HandshakeFailed?.Invoke(reason);

    /// <summary>The options for a handshake with a client.</summary>
    internal SslServerAuthenticationOptions ServerOptions() =>
        _state.Server ?? throw new InvalidOperationException("A TLS port needs a certificate.");

    /// <summary>The options for a handshake with a server.</summary>
    /// <param name="host">The host name of the server being connected to.</param>
    public SslClientAuthenticationOptions ClientOptions(string host)
    {
        var state = _state;
        var policy = TrustOnly(state.Credentials.Authorities);
        if (state.Settings.TrustsSystemAuthorities)
        {
            policy.TrustMode = X509ChainTrustMode.System;
        }

        return new SslClientAuthenticationOptions
        {
            TargetHost = state.Settings.ServerName ?? host,
            EnabledSslProtocols = TlsProtocols.Versions(state.Settings.Protocols),
            CipherSuitesPolicy = state.Suites,
            ClientCertificateContext = state.Credentials.Client,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = state.Settings switch
            {
                { TrustsAnyServer: true } => static (_, _, _, _) => true,
                { VerifyNames: true } => VerifyAll,
                _ => VerifyChain,
            },

            // Disable TLS session resumption if the client certificate needs intermediate certificates. An AkkaKv server verifies the client again on
            // resumption, and the session ticket does not contain them.
            AllowTlsResume = state.Credentials.Client is not { IntermediateCertificates.Count: > 0 },
        };
    }

    /// <summary>The options for an outgoing handshake with another node of this cluster.</summary>
    /// <param name="isTrusted">Decides whether the peer's certificate is trusted.</param>
    internal SslClientAuthenticationOptions NodeClientOptions(Func<X509Certificate?, X509Chain?, bool> isTrusted) => new()
    {
        TargetHost = "",
        EnabledSslProtocols = TlsProtocols.Versions(_state.Settings.Protocols),
        CipherSuitesPolicy = _state.Suites,
        ClientCertificateContext = NodeCertificate,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        CertificateChainPolicy = TrustOnly(_state.Credentials.Authorities),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) => isTrusted(certificate, chain),
    };

    /// <summary>The options for an incoming handshake from another node of this cluster.</summary>
    /// <inheritdoc cref="NodeClientOptions"/>
    internal SslServerAuthenticationOptions NodeServerOptions(Func<X509Certificate?, X509Chain?, bool> isTrusted) => new()
    {
        ServerCertificateContext = NodeCertificate,
        EnabledSslProtocols = TlsProtocols.Versions(_state.Settings.Protocols),
        CipherSuitesPolicy = _state.Suites,
        ClientCertificateRequired = true,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        CertificateChainPolicy = TrustOnly(_state.Credentials.Authorities),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) => isTrusted(certificate, chain),
        AllowRenegotiation = false,
    };

    private SslStreamCertificateContext NodeCertificate => _state.Credentials.Server ?? throw new InvalidOperationException("There is no certificate.");

    /// <summary>
    /// Why a certificate is not accepted from a node of this cluster; null if it is. It must be valid for server authentication, so a certificate restricted to
    /// clients is refused.
    /// </summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="sent">The chain that the peer sent with its certificate, whose intermediate certificates may be needed to reach an authority.</param>
    internal string? FindNodeCertificateProblem(X509Certificate2 certificate, X509Chain? sent)
    {
        using var chain = new X509Chain { ChainPolicy = TrustOnly(_state.Credentials.Authorities) };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        if (sent is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        }

        return chain.Build(certificate) ? null : Explain(chain);
    }

    private static X509Certificate2? Earliest(IEnumerable<X509Certificate2> certificates) => certificates.MinBy(certificate => certificate.NotAfter);

    private static LoadedTlsState LoadFromDisk(TlsSettings settings)
    {
        var hasPipe = false;
        var state = Load(settings, TlsFiles.OnDisk(foundPipe: () => hasPipe = true));
        return state with { HasPipe = hasPipe };
    }

    private static LoadedTlsState Load(TlsSettings settings, TlsFiles files) => Combine(settings, new TlsCredentialLoader(settings, files).Load());

    private static LoadedTlsState Combine(TlsSettings settings, TlsCredentials credentials)
    {
        var versions = TlsProtocols.Versions(settings.Protocols);
        var suites = TlsProtocols.Suites(settings.Ciphers, settings.CipherSuites);
        if (credentials.Server is null)
        {
            return new LoadedTlsState(settings, credentials, suites, null);
        }

        if (settings.AuthClients != TlsClientAuth.No && credentials.Authorities.Count == 0)
        {
            throw new TlsConfigurationException("ca-file", "clients have to show certificates, and no authority for them is given (ca-file, ca-dir)");
        }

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

        // Clients that resume a session do not send their intermediate certificates again, so supply the server's, which are usually the same.
        server.CertificateChainPolicy.ExtraStore.AddRange(credentials.ServerChain[1..]);
        return new LoadedTlsState(settings, credentials, suites, server);
    }

    /// <summary>
    /// Trusts only the configured authorities, not the system's, and downloads nothing. Every handshake needs this policy, even if its callback decides alone,
    /// because <see cref="SslStream"/> builds a chain first.
    /// </summary>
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
        {
            return true;
        }

        ((TlsStream)stream).Refusal =
            errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable) ? "the other side has shown no certificate"
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) ? "the certificate is not for this host"
            : Explain(chain);
        return false;
    }

    private static string Explain(X509Chain? chain) =>
        $"the certificate is not trusted: {string.Join(' ', chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct() ?? [])}";

    private sealed record LoadedTlsState(
        TlsSettings Settings, TlsCredentials Credentials, CipherSuitesPolicy? Suites, SslServerAuthenticationOptions? Server, bool HasPipe = false);
}
