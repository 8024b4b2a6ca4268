namespace AkkaKv.Network.Tls;

/// <summary>The TLS settings cannot be applied.</summary>
/// <param name="setting">The last part of the setting's path, such as <c>cert-file</c>.</param>
/// <param name="message">The problem; it never contains a secret.</param>
/// <param name="inner">The cause.</param>
public sealed class TlsFailure(string setting, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The last part of the setting's path.</summary>
    public string Setting => setting;
}
