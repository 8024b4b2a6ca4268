using Akka.Actor.Setup;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Remoting;

/// <summary>The objects that <see cref="NodeTransport"/> needs and that HOCON cannot express.</summary>
internal sealed class NodeTransportSetup(TlsContext tls, RotatingSecret? secret) : Setup
{
    /// <summary>The certificates of the process.</summary>
    public TlsContext Tls => tls;

    /// <summary>
    /// The cluster's shared secret, if it can be rotated at run time. If null, the setting <c>akka.remote.secure-cookie</c> is used as the secret.
    /// </summary>
    public RotatingSecret? Secret => secret;

    /// <summary>Where the machines are that have changed their addresses.</summary>
    public AddressBook Addresses { get; init; } = new();
}
