using Akka.Actor;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Upgrade;

/// <summary>Reads a <see cref="PeerMessage"/> of feature level 1.</summary>
public sealed class SentinelMessageReader(ExtendedActorSystem system) : Level1MessageReader(system)
{
    private const string HelloManifest = "sentinel-hello/3";
    private const string QuorumHelloManifest = "sentinel-hello/4";
    private const string CandidacyManifest = "candidacy-notice/1";
    private const string ForgottenManifest = "replica-forgotten/1";
    private const string VoteRequestManifest = "vote-request/2";
    private const string VoteReplyManifest = "vote-reply/1";

    /// <inheritdoc/>
    public override int Identifier => 7002;

    /// <inheritdoc/>
    protected override object? Read(BinaryReader reader, string manifest)
    {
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
                EndedRunId = ReadTrailingString(reader),
            },
            CandidacyManifest => new ElectionCandidacyAnnouncement(reader.ReadString(), reader.ReadString()),
            ForgottenManifest => new ReplicaForgotten(reader.ReadString(), reader.ReadString(), ReadAddress(reader)),
            VoteRequestManifest =>
                new VoteRequest(reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt64()) { SparesLease = reader.ReadBoolean() },
            VoteReplyManifest => new VoteReply(
                reader.ReadString(), reader.ReadString(), reader.ReadInt64(), reader.ReadString(), reader.ReadInt64()),
            _ => null,
        };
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
