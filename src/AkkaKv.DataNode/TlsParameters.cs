using AkkaKv.Definitions.Parameters;
using AkkaKv.Network.Tls;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>
/// Applies the TLS parameters of CONFIG SET. Related parameters, such as a certificate and its key, take effect together at the end of the command.
/// </summary>
internal sealed class TlsParameters(TlsContext tls)
{
    private const string Prefix = "tls-";

    private bool _isTouched;

    /// <summary>Records that CONFIG SET has set or rolled back a TLS parameter; ignores other parameters.</summary>
    public void Touch(ConfigParameter parameter) =>
        _isTouched |= parameter.Name.StartsWith(Prefix, StringComparison.Ordinal) && parameter != Setting.TlsReplication
            && parameter != Setting.TlsReloadSeconds;

    /// <summary>
    /// Reloads the TLS files at the end of a CONFIG SET that changed a TLS parameter. Returns an error text, in which case nothing has changed, or null.
    /// </summary>
    public string? Apply(ServerSettings inForce)
    {
        if (!_isTouched)
        {
            return null;
        }

        _isTouched = false;
        try
        {
            tls.Change(tls.Settings.With(inForce));
            return null;
        }
        catch (TlsConfigurationException failure)
        {
            return $"Unable to update TLS configuration: {failure.Message}";
        }
    }
}
