using Akka.Actor;
using AkkaKv.Actors.Upgrade;
using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Upgrade;

public sealed class LeaseMessageSerializerTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("serializer");
    private readonly LeaseMessageSerializer _serializer;

    public LeaseMessageSerializerTests() => _serializer = new LeaseMessageSerializer((ExtendedActorSystem)_system);

    public static TheoryData<LeaseMessage> Messages() =>
    [
        new LeaseRequest("mymaster", new string('a', 40), 3, long.MaxValue, new HostPort("db-1.local", 6379), IsDirect: true),
        new LeaseReturned("mymaster", new string('a', 40), int.MaxValue),
        new HandoverRequest("mymaster", new string('a', 40), 3),
        new LeaseGrant("mymaster", new string('a', 40), 3, 12, new string('b', 40), 1_000, 2),
        new LeaseRequest("mymaster", new string('a', 40), 3, 12, new HostPort("db-1.local", 6379), IsDirect: false) { Epoch = 7, Establishes = true },
        new HandoverRequest("mymaster", new string('a', 40), 3) { LacksData = true },
        new LeaseGrant("mymaster", new string('a', 40), 3, 12, new string('b', 40), 0, 2) { Epoch = 8, IsEstablished = true },
        new LeaseGrant("shard1", new string('a', 40), 3, 12, new string('b', 40), 0, 2) { Epoch = 8, IsEstablished = true, SlotMap = 5 },
        new LeaseGrant("shard1", new string('a', 40), 3, 12, new string('b', 40), 0, 2) { SlotMap = 5 },
    ];

    public void Dispose() => _system.Dispose();

    [Theory]
    [MemberData(nameof(Messages))]
    public void Messages_survive_a_round_trip(LeaseMessage message) =>
        Assert.Equal(message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_message_that_was_cut_is_an_error(LeaseMessage message)
    {
        var bytes = _serializer.ToBinary(message);
        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.ThrowsAny<IOException>(() => _serializer.FromBinary(bytes[..length], _serializer.Manifest(message)));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_beacon_follows_the_layout_that_earlier_releases_read(long epoch)
    {
        var plain = new LeaseRequest("mymaster", "a", 3, 12, new HostPort("db-1.local", 6379), IsDirect: true) { Epoch = epoch };
        var bytes = _serializer.ToBinary(plain with { Beacon = "b" });

        Assert.Equal(_serializer.ToBinary(plain), bytes[..^2]);
        Assert.Equal(plain with { Beacon = "b" }, _serializer.FromBinary(bytes, _serializer.Manifest(plain)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("b")]
    public void A_cluster_id_follows_the_beacon_even_if_that_is_empty(string beacon)
    {
        var plain = new LeaseRequest("mymaster", "a", 3, 12, new HostPort("db-1.local", 6379), IsDirect: true) { Beacon = beacon };
        var (earlier, bytes) = (_serializer.ToBinary(plain), _serializer.ToBinary(plain with { ClusterId = "c" }));

        Assert.Equal(earlier, bytes[..earlier.Length]);
        Assert.Equal(plain with { ClusterId = "c" }, _serializer.FromBinary(bytes, _serializer.Manifest(plain)));
    }

    [Fact]
    public void A_manifest_outside_the_set_is_refused() =>
        Assert.Throws<ArgumentException>(() => _serializer.FromBinary([1, 2, 3], "AkkaKv.Sentinel.LeaseRequest"));
}
