using AkkaKv.Platform;

namespace AkkaKv.Network.Tls;

/// <summary>The password of a key that comes from a file.</summary>
/// <param name="secret">The password file's current content.</param>
/// <param name="atStart">The password file's content when the settings were read.</param>
public sealed class KeyPasswordSource(RotatingSecret secret, string atStart)
{
    /// <summary>
    /// The passwords to try on the private key. The CONFIG parameter keeps its startup value while the file changes, so the parameter counts only after CONFIG
    /// SET.
    /// </summary>
    internal IEnumerable<string> GetCandidates(string parameter) => parameter == atStart ? secret.Value.Accepted : [parameter, .. secret.Value.Accepted];
}
