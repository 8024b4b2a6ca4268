using Akka.Actor;
using Akka.Configuration;
using AkkaKv.Actors.Composition;
using AkkaKv.Actors.Messages;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzing support: the serializer and manifest of every message type that another process may send, and an actor system with all serializers registered.
/// </summary>
internal static class InterNodeMessageCatalog
{
    /// <summary>The Akka serializer id of Hyperion, which serializes the administrative messages.</summary>
    public const int Hyperion = -5;

    private const string Settings =
        """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          log-dead-letters = off
          actor.provider = cluster
          remote.secure-cookie = "not to be guessed"
          remote.dot-netty.tcp {
            transport-class = "AkkaKv.Actors.Remoting.NodeTransport, AkkaKv.Actors"
            hostname = "127.0.0.1"
            port = 0
          }
          cluster.seed-nodes = []
          coordinated-shutdown.run-by-clr-shutdown-hook = off
        }
        """;

    /// <summary>The Akka serializer id and manifest of each message format to fuzz. The first byte of a fuzz input selects the format.</summary>
    public static readonly IReadOnlyList<(int Serializer, string Manifest)> Layouts =
    [
        (7001, "node-announcement/1"), (7001, "data-node-status/1"), (7001, "master-changed/1"),
        (7001, "sentinel-view-asked/1"), (7001, "sentinel-view/1"), (7001, "master-leaves/1"), (7001, "membership-asked/1"), (7001, "other-cluster/1"),
        (7001, "node-announcement/2"), (7001, "members-reached/1"), (7002, "sentinel-hello/4"), (7002, "vote-request/2"), (7003, "lease-request/2"),
        (7003, "lease-grant/2"), (Hyperion, ""),
        (MessageSerializer.Id, MessageSerializer.Version),
    ];

    /// <summary>Starts an actor system that listens on a free loopback port and joins no cluster.</summary>
    public static ActorSystem Start() => ActorSystem.Create("fuzz", ConfigurationFactory.ParseString(Settings).WithFallback(ActorSystemConfiguration.Defaults));

    /// <summary>A message of a schema with random values in most of its fields, and in one member of its <c>oneof</c>.</summary>
    public static IMessage RandomOf(MessageDescriptor type, Random random)
    {
        IMessage message = type.Parser.ParseFrom([]);
        FieldDescriptor[] fields = [.. type.Fields.InDeclarationOrder()];
        random.Shuffle(fields);
        foreach (FieldDescriptor field in fields.Where(_ => random.Next(12) > 0))
        {
            if (!field.IsRepeated)
            {
                field.Accessor.SetValue(message, RandomOf(field, random));
                continue;
            }

            for (int left = random.Next(3); left > 0; left--)
            {
                if (field.IsMap)
                {
                    var map = (System.Collections.IDictionary)field.Accessor.GetValue(message);
                    map[RandomOf(field.MessageType.Fields[1], random)] = RandomOf(field.MessageType.Fields[2], random);
                }
                else
                {
                    ((System.Collections.IList)field.Accessor.GetValue(message)).Add(RandomOf(field, random));
                }
            }
        }

        return message;
    }

    private static object RandomOf(FieldDescriptor field, Random random) => field.FieldType switch
    {
        FieldType.Message => RandomOf(field.MessageType, random),
        FieldType.String => new string((char)random.Next('a', 'd'), random.Next(3)),
        FieldType.Bytes => ByteString.CopyFrom(CompressedView.Write("{}")),
        FieldType.Bool => random.Next(2) == 0,
        FieldType.Double => random.NextDouble(),
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, random.Next(8)),
        FieldType.Fixed64 => (ulong)random.Next(3),
        FieldType.Int64 or FieldType.SFixed64 => (long)random.Next(4),
        _ => (object)random.Next(-1, 4),
    };
}
