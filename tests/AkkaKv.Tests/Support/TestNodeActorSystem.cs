using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Support;

/// <summary>An Akka test kit whose actor system uses a real node's settings and transport, and listens on a free loopback port.</summary>
internal sealed class TestNodeActorSystem : TestKit
{
    /// <summary>The default cluster secret of the test's actor systems.</summary>
    public const string Secret = "known-to-all-of-them";

    /// <param name="secret">The cluster's secret.</param>
    /// <param name="settings">Settings that override the node's.</param>
    /// <param name="tls">The certificates for TLS, if the actor system is to use it.</param>
    /// <param name="port">The port on which the actor system listens; 0 for any free port.</param>
    /// <param name="name">The cluster's name.</param>
    /// <param name="rotating">A rotating secret to use instead of the fixed one.</param>
    public TestNodeActorSystem(
        string secret = Secret, string settings = "", TlsSettings? tls = null, int port = 0, string name = "nodes", RotatingSecret? rotating = null)
        : base(ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(Configuration(secret, settings, tls, port)),
            new NodeTransportSetup(new TlsContext(tls ?? new TlsSettings()), rotating)), name)
    {
        Address = ((ExtendedActorSystem)Sys).Provider.DefaultAddress;
    }

    /// <summary>The address at which other systems reach this one.</summary>
    public Address Address { get; }

    /// <summary>An actor of another system, by its name.</summary>
    public ActorSelection At(TestNodeActorSystem other, string name) => Sys.ActorSelection(new RootActorPath(other.Address) / "user" / name);

    /// <summary>Starts an actor that echoes each message to its sender.</summary>
    public void Echo(string name) => Sys.ActorOf(Props.Create(() => new EchoActor()), name);

    /// <summary>Starts an actor that forwards its messages to <see cref="TestKitBase.TestActor"/>, which other systems cannot address by name.</summary>
    public void Forward(string name) => Sys.ActorOf(Props.Create(() => new ForwardingActor(TestActor)), name);

    private static Config Configuration(string secret, string settings, TlsSettings? tls, int port) => ConfigurationFactory.ParseString(settings)
        .WithFallback(ConfigurationFactory.ParseString($$"""
            akka.actor.provider = cluster
            akka.remote.secure-cookie = "{{secret}}"
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}}, enable-ssl = {{(tls is null ? "off" : "on")}} }
            """))
        .WithFallback(ActorSystemConfiguration.Defaults)
        .WithFallback(DefaultConfig);

    private sealed class ForwardingActor(IActorRef target) : UntypedActor
    {
        protected override void OnReceive(object message) => target.Forward(message);
    }

    private sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
