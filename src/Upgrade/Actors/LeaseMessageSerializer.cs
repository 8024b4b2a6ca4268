using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Upgrade;

/// <summary>
/// Serialises each <see cref="LeaseMessage"/> in binary: fields in declaration order, integers little-endian, strings as UTF-8 with a 7-bit encoded length.
/// Akka's manifest string selects one of a fixed set of layouts, and is never resolved as a type name.
/// </summary>
public sealed class LeaseMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string RequestManifest = "lease-request/1";
    private const string ReturnedManifest = "lease-returned/1";
    private const string HandoverManifest = "handover-request/1";
    private const string GrantManifest = "lease-grant/1";

    // The Akka manifest (message type tag) of lease requests from shards that use a write quorum. Other shards keep the old manifest, so that nodes of earlier
    // versions can still read their messages.
    private const string QuorumRequestManifest = "lease-request/2";
    private const string QuorumGrantManifest = "lease-grant/2";
    private const string ShardGrantManifest = "lease-grant/3";
    private const string QuorumHandoverManifest = "handover-request/2";

    /// <inheritdoc/>
    public override int Identifier => 7003;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        LeaseRequest { Epoch: > 0 } => QuorumRequestManifest,
        LeaseRequest => RequestManifest,
        LeaseReturned => ReturnedManifest,
        HandoverRequest { LacksData: true } => QuorumHandoverManifest,
        HandoverRequest => HandoverManifest,
        LeaseGrant { SlotMap: > 0 } => ShardGrantManifest,
        LeaseGrant { Epoch: > 0 } => QuorumGrantManifest,
        LeaseGrant => GrantManifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a message about leases.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        if (obj is not LeaseMessage message)
        {
            throw new ArgumentException($"{obj.GetType()} is not a message about leases.", nameof(obj));
        }

        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write(message.MasterName);
        writer.Write(message.RunId);
        writer.Write(message.Term);
        switch (message)
        {
            case LeaseRequest m:
                writer.Write(m.AskedAt);
                writer.Write(m.Address.Host);
                writer.Write(m.Address.Port);
                writer.Write(m.IsDirect);
                if (m.Epoch > 0)
                {
                    writer.Write(m.Epoch);
                    writer.Write(m.Establishes);
                }

                OptionalTrailingString.Write(writer, m.Beacon, m.ClusterId);
                break;
            case LeaseGrant m:
                writer.Write(m.AskedAt);
                writer.Write(m.SentinelId);
                writer.Write(m.LengthMs);
                writer.Write(m.Needed);
                if (m.Epoch > 0 || m.SlotMap > 0)
                {
                    writer.Write(m.Epoch);
                    writer.Write(m.IsEstablished);
                }

                if (m.SlotMap > 0)
                {
                    writer.Write(m.SlotMap);
                }

                break;
        }

        writer.Flush();
        return stream.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest is not (RequestManifest or QuorumRequestManifest or ReturnedManifest or HandoverManifest or QuorumHandoverManifest or GrantManifest
            or QuorumGrantManifest or ShardGrantManifest))
        {
            throw new ArgumentException($"Unknown message about leases '{manifest}'.", nameof(manifest));
        }

        using var reader = new BinaryReader(new MemoryStream(bytes, writable: false));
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
            _ => ReadGrant(reader, masterName, runId, term) with { Epoch = reader.ReadInt64(), IsEstablished = reader.ReadBoolean() },
        };
    }

    private static LeaseRequest ReadRequest(BinaryReader reader, string masterName, string runId, int term) =>
        new(masterName, runId, term, reader.ReadInt64(), new HostPort(reader.ReadString(), reader.ReadInt32()), reader.ReadBoolean());

    private static LeaseRequest ReadEnd(BinaryReader reader, LeaseRequest request) =>
        request with { Beacon = OptionalTrailingString.Read(reader), ClusterId = OptionalTrailingString.Read(reader) };

    private static LeaseGrant ReadGrant(BinaryReader reader, string masterName, string runId, int term) =>
        new(masterName, runId, term, reader.ReadInt64(), reader.ReadString(), reader.ReadInt64(), reader.ReadInt32());
}
