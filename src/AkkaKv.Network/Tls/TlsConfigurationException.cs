namespace AkkaKv.Network.Tls;

/// <summary>The TLS settings cannot be applied.</summary>
/// <param name="setting">The last part of the setting's path, such as <c>cert-file</c>.</param>
/// <param name="message">A description of the TLS problem, which never contains a secret.</param>
/// <param name="inner">The exception that caused the TLS failure, if any.</param>
public sealed class TlsConfigurationException(string setting, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The name of the TLS setting that cannot be applied, without its path prefix; for example <c>cert-file</c>.</summary>
    public string Setting => setting;
}
