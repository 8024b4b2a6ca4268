using AkkaKv.Commands.Parameters;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.Node.DataNode;

/// <summary>TLS as CONFIG GET and CONFIG SET know it. Several parameters that belong together (a certificate and its key) take effect together, at the end of a CONFIG SET.</summary>
internal sealed class TlsParameters(TlsContext tls)
{
    private const string Prefix = "tls-";

    private bool _isTouched;

    /// <summary>Notes that a parameter was set or taken back, if it is one of these.</summary>
    public void Touch(ConfigParameter parameter) =>
        _isTouched |= parameter.Name.StartsWith(Prefix, StringComparison.Ordinal) && parameter != Setting.TlsReplication && parameter != Setting.TlsReloadSeconds;

    /// <summary>All parameters of a CONFIG SET are set: loads the files anew if it was about them. Returns why that cannot be, or null; then nothing has changed.</summary>
    public string? Apply(ServerSettings inForce)
    {
        if (!_isTouched)
            return null;
        _isTouched = false;
        try
        {
            tls.Change(tls.Settings.With(inForce));
            return null;
        }
        catch (TlsFailure failure)
        {
            return $"Unable to update TLS configuration: {failure.Message}";
        }
    }
}
