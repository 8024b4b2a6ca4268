using System.Net.Security;

namespace AkkaKv.Network.Tls;

/// <summary>A TLS stream that remembers why the peer's certificate was refused, because the handshake's exception does not say.</summary>
internal sealed class TlsStream(Stream encrypted) : SslStream(encrypted, leaveInnerStreamOpen: true)
{
    /// <summary>Why the peer's certificate was refused; null if it was not.</summary>
    public string? Refusal { get; set; }
}
