using AkkaKv.Platform;

namespace AkkaKv.Network.Tls;

/// <summary>A TLS private key's password that is read from a password file.</summary>
/// <param name="secret">The password file's current content.</param>
/// <param name="atStart">The content that the password file had when the settings were loaded.</param>
public sealed class KeyPasswordSource(RotatingSecret secret, string atStart)
{
    /// <summary>
    /// Returns the passwords to try on the private key. The password's CONFIG parameter keeps its startup value when the password file changes, so the
    /// parameter is used only after CONFIG SET has changed it.
    /// </summary>
    internal IEnumerable<string> GetCandidates(string parameter) => parameter == atStart ? secret.Value.Accepted : [parameter, .. secret.Value.Accepted];
}
