using Akka.Actor;
using AkkaKv.Actors.Upgrade;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Upgrade;

public sealed class SlotMessageSerializerTests : IDisposable
{
    private static readonly Ballot First = new(3, "a");
    private static readonly Ballot Second = new(long.MaxValue, new string('b', 40));

    private readonly ActorSystem _system = ActorSystem.Create("serializer");
    private readonly SlotMessageSerializer _serializer;

    public SlotMessageSerializerTests() => _serializer = new SlotMessageSerializer((ExtendedActorSystem)_system);

    public static TheoryData<ConsensusMessage<SlotMap>> Messages() =>
    [
        new BallotOpened<SlotMap>("s1", First),
        new BallotPromised<SlotMap>("s1", Second, First, SlotMap.Even(["x", "y"]).With([new SlotRange(5, 7)], "z")),
        new BallotPromised<SlotMap>("s1", Second, Ballot.None, null),
        new ValueProposed<SlotMap>("s1", First, SlotMap.Even(["x"])),
        new ValueAccepted<SlotMap>("s1", First),
        new ValueAccepted<SlotMap>("s1", First) { PromisesNext = true },
        new BallotRefused<SlotMap>("s1", First, Second),
        new ValueChosen<SlotMap>("s1", First, SlotMap.Even(["x"])),
    ];

    public void Dispose() => _system.Dispose();

    [Theory]
    [MemberData(nameof(Messages))]
    public void Messages_survive_a_round_trip(ConsensusMessage<SlotMap> message) =>
        Assert.Equal(message, _serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)));

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_message_that_was_cut_is_an_error(ConsensusMessage<SlotMap> message)
    {
        byte[] bytes = _serializer.ToBinary(message);
        for (int length = 0; length < bytes.Length; length++)
        {
            Assert.ThrowsAny<IOException>(() => _serializer.FromBinary(bytes[..length], _serializer.Manifest(message)));
        }
    }

    [Fact]
    public void A_map_whose_shards_share_a_slot_is_an_error()
    {
        byte[] bytes = _serializer.ToBinary(new ValueProposed<SlotMap>("s", First, SlotMap.Even(["x", "y"])));

        // Corrupt the serialized slot map so that its last range, 8192 to 16383, begins at 8191 and overlaps the first. The range is followed by an eight-byte
        // version.
        bytes[^12] = 0xFF;
        bytes[^11] = 0x1F;
        Assert.Throws<InvalidDataException>(() => _serializer.FromBinary(bytes, "slot-map-proposed/1"));
    }
}
