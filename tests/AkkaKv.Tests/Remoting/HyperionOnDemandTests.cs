using System.Runtime.Serialization;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Remoting;
using AkkaKv.Node.Operations;

namespace AkkaKv.Tests.Remoting;

/// <summary>Tests that the Hyperion serializer handles only the types listed in <c>allowed-types</c>.</summary>
public sealed class HyperionOnDemandTests : IDisposable
{
    private readonly ExtendedActorSystem _system = Start("");
    private readonly HyperionOnDemand _serializer;

    public HyperionOnDemandTests() => _serializer = Assert.IsType<HyperionOnDemand>(_system.Serialization.FindSerializerFor(SentinelOutlook.Example));

    public void Dispose() => _system.Dispose();

    [Fact]
    public void A_sentinel_view_survives_a_round_trip()
    {
        var master = SentinelOutlook.Example.Masters[0];
        var outlook = new SentinelOutlook(
            [master, master with { Slots = null, Nodes = [] }, master],
            [.. Enumerable.Range(250, 10).Select(length => new EventOutlook(-length, "\u00e4", new string('x', length)))]);

        var back = Assert.IsType<SentinelOutlook>(Read(_serializer.ToBinary(outlook)));

        Assert.Equal(SentinelOutlookJsonCodec.Write(outlook), SentinelOutlookJsonCodec.Write(back));
    }

    [Fact]
    public void The_version_of_the_records_goes_up_when_their_bytes_change() =>
        Assert.Equal(
            (9, "6698F2E1904A06A3"), (SentinelOutlook.Version, Convert.ToHexString(SHA256.HashData(_serializer.ToBinary(SentinelOutlook.Example)))[..16]));

    [Theory]
    [InlineData("")]
    [InlineData("encode-type-names = true")]
    public void A_type_that_is_not_listed_is_refused_under_any_name_of_the_serializer(string settingsOfName)
    {
        var serializer = settingsOfName.Length == 0
            ? new HyperionOnDemand(_system)
            : new HyperionOnDemand(_system, ConfigurationFactory.ParseString(settingsOfName));
        var unlisted = new HyperionSerializer(_system, ConfigurationFactory.ParseString("version-tolerance = false")).ToBinary(new DisallowedTypeMessage(1));

        Assert.Contains(
            "type that is not listed", Assert.Throws<SerializationException>(() => serializer.FromBinary(unlisted, "")).Message, StringComparison.Ordinal);
        Assert.Throws<SerializationException>(() => serializer.ToBinary(new DisallowedTypeMessage(1)));
    }

    [Fact]
    public void A_manifest_is_not_taken_for_the_name_of_a_type() =>
        Assert.IsType<SentinelOutlook>(
            _system.Serialization.Deserialize(_serializer.ToBinary(SentinelOutlook.Example), _serializer.Identifier, "No.Such.Type, Nowhere"));

    [Fact]
    public void A_message_that_is_truncated_or_has_trailing_bytes_is_refused()
    {
        var bytes = _serializer.ToBinary(SentinelOutlook.Example);

        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.Throws<SerializationException>(() => Read(bytes[..length]));
        }

        Assert.Throws<SerializationException>(() => Read([.. bytes, 0]));
    }

    [Fact]
    public void No_memory_is_taken_for_a_length_that_the_message_does_not_cover()
    {
        var bytes = _serializer.ToBinary(SentinelOutlook.Example);
        Read(bytes);
        for (var at = 0; at < bytes.Length - 5; at++)
        {
            // Overwrite part of the serialised message with a huge length, in both of Hyperion's encodings: with a leading 255 for type names and long strings,
            // and without it for arrays.
            foreach (var large in new byte[][] { [255, 0, 0, 0, 1], [0, 0, 0, 1] })
            {
                byte[] changed = [.. bytes[..at], .. large, .. bytes[(at + large.Length)..]];
                var before = GC.GetAllocatedBytesForCurrentThread();
                var problem = Record.Exception(() => Read(changed));
                Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
                Assert.True(problem is null or SerializationException, problem?.ToString());
            }
        }
    }

    [Fact]
    public void A_missing_list_is_refused() =>
        Assert.Throws<SerializationException>(() => Read(_serializer.ToBinary(new SentinelOutlook([], null!))));

    [Theory]
    [InlineData("disallow-unsafe-type = false")]
    [InlineData("version-tolerance = true")]
    public void Serialization_fails_if_the_type_check_is_disabled(string setting)
    {
        using var system = Start($"akka.actor.serialization-settings.hyperion.{setting}");

        Assert.Throws<SerializationException>(() => new HyperionOnDemand(system).ToBinary(SentinelOutlook.Example));
    }

    private static ExtendedActorSystem Start(string settings) =>
        (ExtendedActorSystem)ActorSystem.Create("hyperion", ConfigurationFactory.ParseString(settings).WithFallback(ActorSystemConfiguration.Defaults));

    private object Read(byte[] bytes) => _system.Serialization.Deserialize(bytes, _serializer.Identifier, "");

    private sealed record DisallowedTypeMessage(int Number);
}
