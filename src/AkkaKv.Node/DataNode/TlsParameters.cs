using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.Node.DataNode;

/// <summary>TLS as CONFIG GET and CONFIG SET know it. Several parameters that belong together (a certificate and its key) take effect together, at the end of a CONFIG SET.</summary>
internal sealed class TlsParameters(TlsContext tls)
{
    private const string Prefix = "tls-";

    private bool _isTouched;

    /// <summary>Writes what is in force where CONFIG GET looks for it.</summary>
    public static void Show(TlsSettings settings, Dictionary<string, string> held)
    {
        held["tls-cert-file"] = settings.CertFile;
        held["tls-key-file"] = settings.KeyFile;
        held["tls-key-file-pass"] = settings.KeyPassword;
        held["tls-client-cert-file"] = settings.ClientCertFile;
        held["tls-client-key-file"] = settings.ClientKeyFile;
        held["tls-client-key-file-pass"] = settings.ClientKeyPassword;
        held["tls-ca-cert-file"] = settings.CaFile;
        held["tls-ca-cert-dir"] = settings.CaDir;
        held["tls-auth-clients"] = Array.Find(TlsSettings.ClientAuthWords, choice => choice.Value == settings.AuthClients).Word;
        held["tls-protocols"] = settings.Protocols;
        held["tls-ciphers"] = settings.Ciphers;
        held["tls-ciphersuites"] = settings.CipherSuites;
        held["tls-session-caching"] = settings.SessionCaching ? "yes" : "no";
    }

    /// <summary>A parameter was set, or taken back; true if it is one of these.</summary>
    public bool Touch(string name)
    {
        var isMine = name.StartsWith(Prefix, StringComparison.Ordinal) && name != "tls-replication";
        _isTouched |= isMine;
        return isMine;
    }

    /// <summary>All parameters of a CONFIG SET are set: loads the files anew if it was about them. Returns why that cannot be, or null; then nothing has changed.</summary>
    public string? Apply(Dictionary<string, string> held)
    {
        if (!_isTouched)
            return null;
        _isTouched = false;
        try
        {
            tls.Change(Read(held));
            return null;
        }
        catch (TlsFailure failure)
        {
            return $"Unable to update TLS configuration: {failure.Message}";
        }
    }

    private TlsSettings Read(Dictionary<string, string> held) => tls.Settings with
    {
        CertFile = held["tls-cert-file"],
        KeyFile = held["tls-key-file"],
        KeyPassword = held["tls-key-file-pass"],
        ClientCertFile = held["tls-client-cert-file"],
        ClientKeyFile = held["tls-client-key-file"],
        ClientKeyPassword = held["tls-client-key-file-pass"],
        CaFile = held["tls-ca-cert-file"],
        CaDir = held["tls-ca-cert-dir"],
        AuthClients = Array.Find(TlsSettings.ClientAuthWords, choice => choice.Word == held["tls-auth-clients"]).Value,
        Protocols = held["tls-protocols"],
        Ciphers = held["tls-ciphers"],
        CipherSuites = held["tls-ciphersuites"],
        SessionCaching = held["tls-session-caching"] == "yes",
    };
}
