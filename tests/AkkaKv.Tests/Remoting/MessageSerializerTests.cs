using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json;
using AkkaKv.Actors.Messages;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;
using AkkaKv.Tests.Support;
using Google.Protobuf;
using Wire = AkkaKv.Cluster.Wire;

namespace AkkaKv.Tests.Remoting;

/// <summary>Finds the messages and their fields by reflection, so that one that is missing from the schema fails here.</summary>
public sealed class MessageSerializerTests
{
    private static readonly Type[] Kinds = [typeof(NodeMessage), typeof(LeaseMessage), typeof(PeerMessage), typeof(ConsensusMessage<SlotMap>)];

    private static readonly Type[] Types =
    [
        .. typeof(NodeMessage).Assembly.GetTypes().Concat(typeof(PeerMessage).Assembly.GetTypes())
            .Select(type => type is { IsGenericTypeDefinition: true, BaseType.Name: "ConsensusMessage`1" } ? type.MakeGenericType(typeof(SlotMap)) : type)
            .Where(type => !type.IsAbstract && Kinds.Any(type.IsAssignableTo)),
    ];

    private static IEnumerable<object> Examples =>
        Enumerable.Range(0, 20).Select(seed => new Random(seed)).SelectMany(random => Types.Select(type => Example(type, random)));

    [Fact]
    public void Every_field_of_every_message_survives_a_round_trip()
    {
        Assert.True(Types.Length > 30);
        Assert.All(Examples, message => Assert.Equal(Describe(message), Describe(MessageSerializer.Read(MessageSerializer.Write(message)))));
    }

    [Fact]
    public void A_message_that_was_cut_is_refused()
    {
        foreach (var bytes in Examples.Take(Types.Length).Select(MessageSerializer.Write))
        {
            Assert.All(Enumerable.Range(0, bytes.Length), end => Assert.Throws<SerializationException>(() => MessageSerializer.Read(bytes.AsSpan(0, end))));
        }
    }

    [Fact]
    public void A_field_of_a_later_release_is_skipped_and_its_new_kind_of_message_is_refused()
    {
        byte[] field1000 = [0xC0, 0x3E, 1];
        var message = new UpcomingHandoverAnnouncement("mymaster");
        Assert.Equal(message, MessageSerializer.Read([.. MessageSerializer.Write(message), .. field1000]));
        Assert.Contains("does not know", Assert.Throws<SerializationException>(() => MessageSerializer.Read(field1000)).Message);
    }

    [Fact]
    public void A_length_that_is_only_announced_takes_no_memory()
    {
        byte[] payloadOfOneGigabyte = [0x32, 6, 0x12, 0x80, 0x80, 0x80, 0x80, 4];
        byte[] view = new Wire.Envelope { View = ByteString.CopyFrom(0, 0, 0, 0x40) }.ToByteArray();
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Throws<SerializationException>(() => MessageSerializer.Read(payloadOfOneGigabyte));
        Assert.Throws<SerializationException>(() => MessageSerializer.Read(view));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
    }

    [Fact]
    public void A_nested_length_that_overflows_is_refused_in_every_field()
    {
        for (var field = 1; field < 64; field++)
        {
            var tag = (field << 3) | 2;
            byte[] bytes = [(byte)(tag | 0x80), (byte)(tag >> 7), 0xFF, 0xFF, 0xFF, 0xFF, 0x07];
            Assert.Throws<SerializationException>(() => MessageSerializer.Read(bytes));
            Assert.Null(AkkaKv.Protocol.Records.StreamRecords.Parse(bytes));
        }
    }

    [Fact]
    public void A_map_whose_shards_share_a_slot_is_refused()
    {
        var envelope = Wire.Envelope.Parser.ParseFrom(MessageSerializer.Write(new SlotMapResponse(SlotMap.Even(["x", "y"]))));
        envelope.SlotMapResponse.Shards[1].Slots[0].First--;
        Assert.Throws<SerializationException>(() => MessageSerializer.Read(envelope.ToByteArray()));
    }

    [Fact]
    public void Every_message_is_written_by_the_schema()
    {
        using var node = new TestNodeActorSystem();
        Assert.All(Types, type => Assert.IsType<MessageSerializer>(node.Sys.Serialization.FindSerializerForType(type)));
    }

    private static string Describe(object message) => message.GetType().Name + Convert.ToHexString(MessageSerializer.Write(message))
        + (message is CatalogMessage or MachineMessage ? "" : JsonSerializer.Serialize(message));

    private static object Example(Type type, Random random)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        string Text() => $"ä{random.Next()}";
        ShardNode Node() => new(Text(), random.Next());
        object?[] simple =
        [
            Text(), random.Next(1, int.MaxValue), random.NextInt64(1, long.MaxValue), random.NextDouble(), random.Next(2) == 0, new byte[] { 0, 255 },
            ImmutableArray.Create(Text()), new[] { random.Next(), -1 }, new AddressSet([Node().Address]), new[] { Node() }, new[] { new SlotRange(3, 9) },
            new[] { new Shard(Text(), random.Next(), Node(), [Node() with { IsDown = true }]) { Hostnames = [Text(), ""] } },
            SlotMap.Even(["x", "y"]).With([new SlotRange(5, 7)], "z").Begin(new SlotMove("m", "x", "y", [new SlotRange(10, 20)])),
            new CatalogReport { Version = random.Next() }, new CatalogEnvelope { Acknowledged = 7 }, new MachineEnvelope { Refusal = Text() },
        ];
        if (simple.FirstOrDefault(type.IsInstanceOfType) is { } value)
        {
            return value;
        }

        if (type.IsEnum)
        {
            return Enum.ToObject(type, random.Next(Enum.GetValues(type).Length));
        }

        var constructor = type.GetConstructors().Single();
        var record = constructor.Invoke([.. constructor.GetParameters().Select(parameter => Example(parameter.ParameterType, random))]);
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite))
        {
            property.SetValue(record, Example(property.PropertyType, random));
        }

        return record;
    }
}
