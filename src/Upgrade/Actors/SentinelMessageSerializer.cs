using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Upgrade;

/// <summary>
/// Serialises each <see cref="PeerMessage"/> in binary: fields in declaration order, integers little-endian, strings as UTF-8 with a 7-bit encoded length.
/// Akka's manifest string selects one of a fixed set of layouts, and is never resolved as a type name.
/// </summary>
public sealed class SentinelMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string HelloManifest = "sentinel-hello/3";

    /// <summary>
    /// The manifest of a sentinel hello that includes a quorum's master epoch. Used only for shards with a quorum, so that sentinels of earlier versions can
    /// still read other hellos.
    /// </summary>
    private const string QuorumHelloManifest = "sentinel-hello/4";
    private const string CandidacyManifest = "candidacy-notice/1";
    private const string ForgottenManifest = "replica-forgotten/1";
    private const string VoteRequestManifest = "vote-request/2";
    private const string VoteReplyManifest = "vote-reply/1";

    /// <inheritdoc/>
    public override int Identifier => 7002;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        SentinelHello { MasterEpoch.Number: > 0 } => QuorumHelloManifest,
        SentinelHello => HelloManifest,
        ElectionCandidacyAnnouncement => CandidacyManifest,
        ReplicaForgotten => ForgottenManifest,
        VoteRequest => VoteRequestManifest,
        VoteReply => VoteReplyManifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a message between sentinels.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        if (obj is not PeerMessage message)
        {
            throw new ArgumentException($"{obj.GetType()} is not a message between sentinels.", nameof(obj));
        }

        writer.Write(message.MasterName);
        writer.Write(message.SenderId);
        switch (message)
        {
            case SentinelHello m:
                Write(writer, m.SenderAddress);
                writer.Write(m.CurrentEpoch);
                Write(writer, m.MasterAddress);
                writer.Write(m.ConfigEpoch);
                writer.Write(m.MasterDown);
                writer.Write(m.Leader);
                writer.Write(m.LeaderEpoch);
                writer.Write((byte)m.Phase);
                writer.Write(m.FailoverEpoch);
                Write(writer, m.Successor ?? new HostPort("", 0));
                writer.Write(m.Replicas.Addresses.Count);
                foreach (var replica in m.Replicas.Addresses)
                {
                    Write(writer, replica);
                }

                if (m.MasterEpoch is { Number: > 0 } epoch)
                {
                    writer.Write(epoch.Number);
                    writer.Write(epoch.Holder);
                    writer.Write(epoch.IsEstablished);
                }

                OptionalTrailingString.Write(writer, m.EndedRunId);
                break;
            case ElectionCandidacyAnnouncement:
                break;
            case ReplicaForgotten m:
                Write(writer, m.Address);
                break;
            case VoteRequest m:
                writer.Write(m.Epoch);
                writer.Write(m.ConfigEpoch);
                writer.Write(m.SparesLease);
                break;
            case VoteReply m:
                writer.Write(m.RequestedEpoch);
                writer.Write(m.Leader);
                writer.Write(m.LeaderEpoch);
                break;
            default:
                throw new ArgumentException($"{obj.GetType()} has no layout.", nameof(obj));
        }
        writer.Flush();
        return stream.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes, writable: false));
        return manifest switch
        {
            HelloManifest or QuorumHelloManifest => new SentinelHello(
                reader.ReadString(), reader.ReadString(), ReadAddress(reader), reader.ReadInt64(), ReadAddress(reader), reader.ReadInt64(),
                reader.ReadBoolean(), reader.ReadString(), reader.ReadInt64(), ReadPhase(reader), reader.ReadInt64())
            {
                Successor = ReadAddress(reader) is { Port: > 0 } successor ? successor : null,
                Replicas = ReadAddresses(reader),
                MasterEpoch = manifest == QuorumHelloManifest
                    ? new MasterEpoch(reader.ReadInt64(), reader.ReadString(), reader.ReadBoolean())
                    : MasterEpoch.None,
                EndedRunId = OptionalTrailingString.Read(reader),
            },
            CandidacyManifest => new ElectionCandidacyAnnouncement(reader.ReadString(), reader.ReadString()),
            ForgottenManifest => new ReplicaForgotten(reader.ReadString(), reader.ReadString(), ReadAddress(reader)),
            VoteRequestManifest =>
                new VoteRequest(reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt64()) { SparesLease = reader.ReadBoolean() },
            VoteReplyManifest => new VoteReply(
                reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadString(), reader.ReadInt64()),
            _ => throw new ArgumentException($"Unknown message between sentinels '{manifest}'.", nameof(manifest)),
        };
    }

    private static void Write(BinaryWriter writer, HostPort address)
    {
        writer.Write(address.Host);
        writer.Write(address.Port);
    }

    private static HostPort ReadAddress(BinaryReader reader) => new(reader.ReadString(), reader.ReadInt32());

    private static AddressSet ReadAddresses(BinaryReader reader)
    {
        var count = reader.ReadInt32();
        // Do not preallocate the address list from the count in the message, because a corrupt count could cause a huge allocation.
        var addresses = new List<HostPort>();
        for (var index = 0; index < count; index++)
        {
            addresses.Add(ReadAddress(reader));
        }

        return new AddressSet(addresses);
    }

    private static FailoverPhase ReadPhase(BinaryReader reader)
    {
        var phase = (FailoverPhase)reader.ReadByte();
        return Enum.IsDefined(phase) ? phase : throw new InvalidDataException($"{(byte)phase} is not a failover phase.");
    }
}
