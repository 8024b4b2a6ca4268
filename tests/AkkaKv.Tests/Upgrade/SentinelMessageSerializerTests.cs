using Akka.Actor;
using AkkaKv.Actors.Upgrade;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Tests.Upgrade;

public sealed class SentinelMessageSerializerTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("serializer");
    private readonly SentinelMessageSerializer _serializer;

    public SentinelMessageSerializerTests() => _serializer = new SentinelMessageSerializer((ExtendedActorSystem)_system);

    public static TheoryData<PeerMessage> Messages() =>
    [
        new SentinelHello(
            "mymaster", new string('a', 40), new HostPort("::1", 26379), 7, new HostPort("db-1.local", 6379), 5, true,
            new string('b', 40), 7, FailoverPhase.Leading, 7),
        new SentinelHello("mymaster", "s1", new HostPort("::1", 26379), 7, new HostPort("::1", 6379), 5, true, "s1", 7, FailoverPhase.Leading, 7)
        {
            Successor = new HostPort("::1", 6380),
            Replicas = new AddressSet([new HostPort("db-2.local", 6379), new HostPort("::1", 6380)]),
        },
        new SentinelHello("mymaster", "s1", new HostPort("::1", 26379), 7, new HostPort("::1", 6379), 5, true, "s1", 7, FailoverPhase.Leading, 7)
        {
            MasterEpoch = new MasterEpoch(12, "db-1.local:6379", IsEstablished: true),
        },
        new ElectionCandidacyAnnouncement("mymaster", "s1"),
        new ReplicaForgotten("mymaster", "s1", new HostPort("::1", 7002)),
        new VoteRequest("mymaster", "s1", long.MaxValue, 3),
        new VoteRequest("mymaster", "s1", 4, 3) { SparesLease = true },
        new VoteReply("mymaster", "s2", 4, "", 0),
    ];

    public void Dispose() => _system.Dispose();

    [Theory]
    [MemberData(nameof(Messages))]
    public void Messages_survive_a_round_trip(PeerMessage message) =>
        Assert.Equal(message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));

    [Theory]
    [MemberData(nameof(Messages))]
    [Trait("Suite", "Slow")]
    public void A_message_that_was_cut_is_an_error(PeerMessage message)
    {
        var bytes = _serializer.ToBinary(message);
        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.ThrowsAny<IOException>(() => _serializer.FromBinary(bytes[..length], _serializer.Manifest(message)));
        }
    }

    [Fact]
    public void A_manifest_outside_the_set_is_refused() =>
        Assert.Throws<ArgumentException>(() => _serializer.FromBinary([1, 2, 3], "AkkaKv.Sentinel.VoteRequest"));
}
