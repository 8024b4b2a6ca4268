using Akka.Actor.Setup;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;

namespace AkkaKv.Actors.Remoting;

/// <summary>The objects that <see cref="NodeTransport"/> needs and that HOCON cannot express.</summary>
internal sealed class NodeTransportSetup(TlsContext tls, RotatingSecret? secret) : Setup
{
    /// <summary>The certificates of the process.</summary>
    public TlsContext Tls => tls;

    /// <summary>The cluster's secret if it can rotate; null: it is <c>akka.remote.secure-cookie</c>.</summary>
    public RotatingSecret? Secret => secret;
}
