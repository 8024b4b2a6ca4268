namespace AkkaKv.Network.Tls;

/// <summary>Whether clients have to show a certificate (tls-auth-clients).</summary>
public enum TlsClientAuth
{
    /// <summary>Clients are not asked for a certificate.</summary>
    No,

    /// <summary>A certificate is optional, but must be valid if presented.</summary>
    Optional,

    /// <summary>Every client must present a valid certificate.</summary>
    Yes,
}

/// <summary>Certificates and rules of TLS, for all ports and links of the process: <c>akkakv.tls</c>. Files are PEM.</summary>
public sealed record TlsSettings
{
    /// <summary>The file with the certificate that this process presents, followed by its intermediate certificates; empty if there is none.</summary>
    public string CertFile { get; init; } = "";

    /// <summary>The private key file of <see cref="CertFile"/>.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary>The password of an encrypted key; empty: none.</summary>
    public string KeyPassword { get; init; } = "";

    /// <summary>The source of <see cref="KeyPassword"/> if that password is read from a file; otherwise null.</summary>
    public KeyPasswordSource? KeyPasswordSource { get; init; }

    /// <summary>The certificate for outgoing links; empty: <see cref="CertFile"/>.</summary>
    public string ClientCertFile { get; init; } = "";

    /// <summary>The private key file of <see cref="ClientCertFile"/>.</summary>
    public string ClientKeyFile { get; init; } = "";

    /// <summary>The password of an encrypted <see cref="ClientKeyFile"/>; empty: none.</summary>
    public string ClientKeyPassword { get; init; } = "";

    /// <summary>The source of <see cref="ClientKeyPassword"/> if that password is read from a file; otherwise null.</summary>
    public KeyPasswordSource? ClientKeyPasswordSource { get; init; }

    /// <summary>The certificate for the router's clients and for HTTPS; empty: <see cref="CertFile"/>.</summary>
    public string ApplicationCertFile { get; init; } = "";

    /// <summary>The private key file of <see cref="ApplicationCertFile"/>.</summary>
    public string ApplicationKeyFile { get; init; } = "";

    /// <summary>Whether applications see another certificate than the cluster's processes do.</summary>
    public bool HasApplicationCertificate => ApplicationCertFile.Length > 0;

    /// <summary>The certificates of the authorities that are trusted; empty: none but those of <see cref="CaDir"/>.</summary>
    public string CaFile { get; init; } = "";

    /// <summary>A directory of files like <see cref="CaFile"/>; empty: none.</summary>
    public string CaDir { get; init; } = "";

    /// <summary>
    /// Whether a server's certificate is checked against the system's authorities instead of the configured ones. Only the command-line tools set this.
    /// </summary>
    public bool TrustsSystemAuthorities { get; init; }

    /// <summary>Whether a server's certificate is not checked at all. Only <c>akkakv ping</c> sets this, and then sends no secret.</summary>
    public bool TrustsAnyServer { get; init; }

    /// <summary>Whether clients have to show a certificate.</summary>
    public TlsClientAuth AuthClients { get; init; } = TlsClientAuth.Yes;

    /// <summary>The field of a client's certificate that names its user.</summary>
    public CertificateUserNameField AuthClientsUser { get; init; }

    /// <summary>The allowed TLS versions, as Redis writes them: "TLSv1.2 TLSv1.3"; empty: both.</summary>
    public string Protocols { get; init; } = "";

    /// <summary>The allowed TLS 1.2 ciphers, as colon-separated OpenSSL names. If empty, the system's defaults apply.</summary>
    public string Ciphers { get; init; } = "";

    /// <summary>The allowed TLS 1.3 cipher suites, separated by colons. If empty, the system's defaults apply.</summary>
    public string CipherSuites { get; init; } = "";

    /// <summary>Whether a returning client may resume its session and skip the full handshake.</summary>
    public bool SessionCaching { get; init; } = true;

    /// <summary>Whether the certificate of a server that this process connects to must name the host; its authority is always verified.</summary>
    public bool VerifyNames { get; init; }

    /// <summary>The name that a server's certificate must have instead of the host; null for the host.</summary>
    public string? ServerName { get; init; }

    /// <summary>How long a client may take for the handshake.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The configured certificate and key files, without the files in <see cref="CaDir"/>.</summary>
    public IEnumerable<string> Files => new[] { CertFile, KeyFile, ClientCertFile, ClientKeyFile, CaFile }.Where(file => file.Length > 0);

    /// <summary>Whether any trusted certificate authorities are configured.</summary>
    public bool HasAuthorities => CaFile.Length > 0 || CaDir.Length > 0;

    /// <summary>Whether other settings name the same files, with the same passwords.</summary>
    public bool HasSameFilesAs(TlsSettings other) =>
        (CertFile, KeyFile, KeyPassword, CaFile, CaDir) == (other.CertFile, other.KeyFile, other.KeyPassword, other.CaFile, other.CaDir)
        && (ClientCertFile, ClientKeyFile, ClientKeyPassword) == (other.ClientCertFile, other.ClientKeyFile, other.ClientKeyPassword);

    /// <summary>The settings of the ports that show <see cref="ApplicationCertFile"/>. Their clients log in with a password.</summary>
    internal TlsSettings ForApplications() => new()
    {
        CertFile = ApplicationCertFile,
        KeyFile = ApplicationKeyFile,
        AuthClients = TlsClientAuth.No,
        Protocols = Protocols,
        Ciphers = Ciphers,
        CipherSuites = CipherSuites,
        SessionCaching = SessionCaching,
        HandshakeTimeout = HandshakeTimeout,
    };
}
