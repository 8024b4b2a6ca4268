using Akka.Actor;
using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Upgrade;

/// <summary>Reads a <see cref="LeaseMessage"/> of feature level 1.</summary>
public sealed class LeaseMessageReader(ExtendedActorSystem system) : Level1MessageReader(system)
{
    private const string RequestManifest = "lease-request/1";
    private const string ReturnedManifest = "lease-returned/1";
    private const string HandoverManifest = "handover-request/1";
    private const string GrantManifest = "lease-grant/1";
    private const string QuorumRequestManifest = "lease-request/2";
    private const string QuorumGrantManifest = "lease-grant/2";
    private const string ShardGrantManifest = "lease-grant/3";
    private const string QuorumHandoverManifest = "handover-request/2";

    /// <inheritdoc/>
    public override int Identifier => 7003;

    /// <inheritdoc/>
    protected override object? Read(BinaryReader reader, string manifest)
    {
        var (masterName, runId, term) = (reader.ReadString(), reader.ReadString(), reader.ReadInt32());
        return manifest switch
        {
            ReturnedManifest => new LeaseReturned(masterName, runId, term),
            HandoverManifest => new HandoverRequest(masterName, runId, term),
            QuorumHandoverManifest => new HandoverRequest(masterName, runId, term) { LacksData = true },
            RequestManifest => ReadEnd(reader, ReadRequest(reader, masterName, runId, term)),
            QuorumRequestManifest =>
                ReadEnd(reader, ReadRequest(reader, masterName, runId, term) with { Epoch = reader.ReadInt64(), Establishes = reader.ReadBoolean() }),
            GrantManifest => ReadGrant(reader, masterName, runId, term),
            ShardGrantManifest => ReadGrant(reader, masterName, runId, term) with
            {
                Epoch = reader.ReadInt64(),
                IsEstablished = reader.ReadBoolean(),
                SlotMap = reader.ReadInt64(),
            },
            QuorumGrantManifest => ReadGrant(reader, masterName, runId, term) with { Epoch = reader.ReadInt64(), IsEstablished = reader.ReadBoolean() },
            _ => null,
        };
    }

    private static LeaseRequest ReadRequest(BinaryReader reader, string masterName, string runId, int term) =>
        new(masterName, runId, term, reader.ReadInt64(), new HostPort(reader.ReadString(), reader.ReadInt32()), reader.ReadBoolean());

    private static LeaseRequest ReadEnd(BinaryReader reader, LeaseRequest request) =>
        request with { Beacon = ReadTrailingString(reader), ClusterId = ReadTrailingString(reader) };

    private static LeaseGrant ReadGrant(BinaryReader reader, string masterName, string runId, int term) =>
        new(masterName, runId, term, reader.ReadInt64(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt32());
}
