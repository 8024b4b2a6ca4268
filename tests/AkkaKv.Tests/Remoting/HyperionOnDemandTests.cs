using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using AkkaKv.Actors.Remoting;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Remoting;

/// <summary>Only listed types are made from what arrives.</summary>
public sealed class HyperionOnDemandTests
{
    [Theory]
    [InlineData("")]
    [InlineData("encode-type-names = true")]
    public void A_type_that_is_not_listed_is_refused_under_any_name_of_the_serializer(string settingsOfName)
    {
        using var node = new NodeSystem();
        var system = (ExtendedActorSystem)node.Sys;
        var serializer = settingsOfName.Length == 0 ? new HyperionOnDemand(system) : new HyperionOnDemand(system, ConfigurationFactory.ParseString(settingsOfName));
        var unlisted = new HyperionSerializer(system, HyperionSerializerSettings.Default).ToBinary(new Unlisted(1));

        Assert.Contains("Unsafe Type", Assert.ThrowsAny<Exception>(() => serializer.FromBinary(unlisted, typeof(object))).ToString());
    }

    [Fact]
    public void Without_the_check_of_types_nothing_passes()
    {
        using var node = new NodeSystem(settings: "akka.actor.serialization-settings.hyperion.disallow-unsafe-type = false");

        Assert.Throws<SerializationException>(() => new HyperionOnDemand((ExtendedActorSystem)node.Sys).ToBinary(new Unlisted(1)));
    }

    private sealed record Unlisted(int Number);
}
