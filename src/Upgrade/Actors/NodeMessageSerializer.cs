using System.Collections.Immutable;
using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Actors.Messages;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Upgrade;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Upgrade;

/// <summary>
/// Serialises each <see cref="NodeMessage"/> in binary: fields in declaration order, integers little-endian, strings as UTF-8 with a 7-bit encoded length.
/// Akka's manifest string selects one of a fixed set of layouts, and is never resolved as a type name.
/// </summary>
/// <remarks>
/// The previous release ignores bytes after the fields that it knows. An announcement and a status have gained fields that upgraded nodes need before the
/// feature level rises, so each is followed by a copy in the new form.
/// </remarks>
public sealed class NodeMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string AnnouncementManifest = "node-announcement/1";
    private const string ShardAnnouncementManifest = "node-announcement/2";
    private const string ShardsManifest = "shards-told/1";
    private const string PublishedManifest = "message-published/1";
    private const string StatusManifest = "data-node-status/1";
    private const string BusyHeartbeatManifest = "keyspace-at-work/1";
    private const string MasterManifest = "master-changed/1";
    private const string LeavesManifest = "master-leaves/1";

    private const string ViewAskedManifest = "sentinel-view-asked/1";
    private const string ViewManifest = "sentinel-view/1";
    private const string MembershipAskedManifest = "membership-asked/1";
    private const string OtherClusterManifest = "other-cluster/1";
    private const string MembersReachedManifest = "members-reached/1";
    private const string SlotChangeManifest = "slot-change-asked/1";
    private const string ShardLoadManifest = "shard-load/1";
    private const string RebalanceRequestManifest = "share-asked/1";
    private const string ShardAssignmentManifest = "place-told/1";
    private const string QuorumNodesManifest = "quorum-nodes-told/1";
    private const string LeaveAskedManifest = "leave-asked/1";
    private const string LeaveAnsweredManifest = "leave-answered/1";
    private const string SlotMapRequestManifest = "slot-map-asked/1";
    private const string SlotMapResponseManifest = "slot-map-recalled/1";
    private const string SettingsManifest = "settings-told/1";

    /// <summary>The maximum number of roles in a node's announcement.</summary>
    private const int RolesMax = 16;

    /// <inheritdoc/>
    public override int Identifier => 7001;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        NodeAnnouncement { ViewDigest: not null } => ShardAnnouncementManifest,
        NodeAnnouncement => AnnouncementManifest,
        ShardLayoutUpdate => ShardsManifest,
        MessagePublished => PublishedManifest,
        DataNodeStatus => StatusManifest,
        BusyNodeHeartbeat => BusyHeartbeatManifest,
        MasterChanged => MasterManifest,
        SentinelViewRequest => ViewAskedManifest,
        SentinelViewResponse => ViewManifest,
        UpcomingHandoverAnnouncement => LeavesManifest,
        MembershipRequest => MembershipAskedManifest,
        NotInThisClusterReply => OtherClusterManifest,
        ReachableMembersReport => MembersReachedManifest,
        SlotChangeRequest => SlotChangeManifest,
        ShardLoadReport => ShardLoadManifest,
        RebalanceRequest => RebalanceRequestManifest,
        ShardAssignmentNotice => ShardAssignmentManifest,
        QuorumNodesUpdate => QuorumNodesManifest,
        ShutdownPermissionRequest => LeaveAskedManifest,
        ShutdownPermissionResponse => LeaveAnsweredManifest,
        ClusterSettingsReply => SettingsManifest,
        SlotMapRequest => SlotMapRequestManifest,
        SlotMapResponse => SlotMapResponseManifest,
        _ => throw new ArgumentException($"{o.GetType()} is not a node message.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        switch (obj)
        {
            case NodeAnnouncement m:
                writer.Write((byte)m.Roles.Length);
                foreach (var role in m.Roles)
                {
                    writer.Write(role);
                }

                writer.Write(m.Host);
                writer.Write(m.Port);
                writer.Write(m.Id);
                writer.Write(m.MasterName);
                if (m.ViewDigest is { } known)
                {
                    writer.Write(known);
                }

                WriteMemory(writer, m);
                break;
            case ClusterSettingsReply m:
                WriteRequests(writer, m.Requests);
                break;
            case SlotMapResponse m:
                SlotMapLayout.Write(writer, m.Map);
                break;
            case ShardLayoutUpdate m:
                SlotMapLayout.Write(writer, m.Map);
                writer.Write((ushort)m.Shards.Count);
                foreach (var shard in m.Shards)
                {
                    SlotMapLayout.Write(writer, shard);
                }

                writer.Write(m.IsWhole);
                WriteHostnames(writer, m.Shards);
                break;
            case MessagePublished m:
                Write(writer, m.Channel);
                Write(writer, m.Payload);
                writer.Write(m.ShardName);
                writer.Write(m.AtReplica);
                break;
            case DataNodeStatus m:
                writer.Write(m.Host);
                writer.Write(m.Port);
                writer.Write(m.RunId);
                writer.Write(m.IsMaster);
                writer.Write(m.MasterHost);
                writer.Write(m.MasterPort);
                writer.Write(m.LinkUp);
                writer.Write(m.Offset);
                writer.Write(m.Priority);
                writer.Write(m.MayDiffer);
                writer.Write(m.Quorum);
                writer.Write(m.Hostname);
                writer.Write(m.NodeTimeoutMs);
                writer.Write(m.Zone);
                writer.Write(MessageSerializer.Write(m));
                break;
            case BusyNodeHeartbeat m:
                writer.Write(m.Host);
                writer.Write(m.Port);
                writer.Write(m.RunId);
                writer.Write(m.ForMs);
                break;
            case MasterChanged m:
                writer.Write(m.MasterName);
                writer.Write(m.Host);
                writer.Write(m.Port);
                writer.Write(m.ConfigEpoch);
                break;
            case SentinelViewRequest m:
                writer.Write(m.OutlookVersion);
                break;
            case SlotMapRequest:
                break;
            case SentinelViewResponse m:
                return CompressedView.Write(m.Json);
            case UpcomingHandoverAnnouncement m:
                writer.Write(m.MasterName);
                break;
            case MembershipRequest m:
                writer.Write(m.Uid);
                writer.Write(m.IsStranger);
                break;
            case ReachableMembersReport m:
                writer.Write(m.Uids.Count);
                foreach (var uid in m.Uids)
                {
                    writer.Write(uid);
                }

                break;
            case NotInThisClusterReply { Rank: var rank } m:
                writer.Write(rank.MemberCount);
                writer.Write(rank.SentinelCount);
                writer.Write(rank.FirstAddress);
                writer.Write(m.Uid);
                break;
            case SlotChangeRequest m:
                SlotMapLayout.Write(writer, m.Change);
                writer.Write(m.Attempt);
                break;
            case ShardLoadReport { Load: var load }:
                writer.Write(load.ShardName);
                writer.Write(load.Bytes);
                writer.Write(load.CommandsPerSecond);
                writer.Write(load.Leaves);
                writer.Write(load.IsIndivisible);
                break;
            case RebalanceRequest { Share: var share } m:
                writer.Write(share.From);
                writer.Write(share.To);
                writer.Write(share.Fraction);
                writer.Write(m.Version);
                if (share.Weights is { } weights)
                {
                    writer.Write(weights.Slots);
                    writer.Write(weights.Bytes);
                    writer.Write(weights.Commands);
                }

                break;
            case ShardAssignmentNotice m:
                writer.Write(m.ShardName);
                writer.Write((ushort)m.Nodes.Count);
                foreach (var node in m.Nodes)
                {
                    writer.Write(node.Host);
                    writer.Write(node.Port);
                }

                break;
            case QuorumNodesUpdate m:
                writer.Write(m.ShardName);
                writer.Write(m.Nodes);
                break;
            case ShutdownPermissionRequest m:
                writer.Write(m.Host);
                writer.Write(m.Port);
                writer.Write(m.ShardName);
                writer.Write(m.WaitedMs);
                break;
            case ShutdownPermissionResponse m:
                writer.Write((byte)m.Verdict);
                break;
            default:
                throw new ArgumentException($"{obj.GetType()} is not a node message.", nameof(obj));
        }
        if (obj is SentinelPushMessage { ClusterId.Length: > 0 } news)
        {
            writer.Write(news.ClusterId);
        }

        writer.Flush();
        return stream.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes, writable: false));
        var message = Read(reader, bytes, manifest);
        var hasCopy = message is NodeAnnouncement or DataNodeStatus && HasMore(reader);
        return hasCopy ? MessageSerializer.Read(bytes.AsSpan((int)reader.BaseStream.Position)) : message;
    }

    private static object Read(BinaryReader reader, byte[] bytes, string manifest)
    {
        return manifest switch
        {
            AnnouncementManifest or ShardAnnouncementManifest => new NodeAnnouncement(
                ReadRoles(reader), reader.ReadString(), reader.ReadInt32(), reader.ReadString(), reader.ReadString())
            {
                ViewDigest = manifest == ShardAnnouncementManifest ? reader.ReadInt64() : null,
                ClusterId = HasMore(reader) ? reader.ReadString() : "",
                Witness = HasMore(reader) && reader.ReadBoolean()
                    ? new NodeBootstrapReport(reader.ReadString(), reader.ReadInt32(), reader.ReadBoolean(), reader.ReadInt64())
                    : null,
                AsksForSettings = HasMore(reader) && reader.ReadBoolean(),
                Zone = HasMore(reader) ? reader.ReadString() : "",
            },
            SettingsManifest => new ClusterSettingsReply(ReadRequests(reader)),
            SlotMapRequestManifest => new SlotMapRequest(),
            SlotMapResponseManifest =>
                new SlotMapResponse(SlotMapLayout.Read(reader) ?? throw new InvalidDataException("A data node's slot map response has no map.")),
            ShardsManifest => ReadShardLayoutUpdate(reader),
            PublishedManifest => new MessagePublished(ReadBytes(reader), ReadBytes(reader), reader.ReadString(), reader.ReadBoolean()),
            StatusManifest => new DataNodeStatus(
                reader.ReadString(), reader.ReadInt32(), reader.ReadString(), reader.ReadBoolean(), reader.ReadString(),
                reader.ReadInt32(), reader.ReadBoolean(), reader.ReadInt64(), reader.ReadInt32())
            {
                MayDiffer = reader.ReadBoolean(),
                Quorum = reader.ReadString(),
                Hostname = reader.ReadString(),
                NodeTimeoutMs = reader.ReadInt64(),
                Zone = HasMore(reader) ? reader.ReadString() : "",
            },
            BusyHeartbeatManifest => new BusyNodeHeartbeat(reader.ReadString(), reader.ReadInt32(), reader.ReadString(), reader.ReadInt64()),
            MasterManifest => new MasterChanged(reader.ReadString(), reader.ReadString(), reader.ReadInt32(),
                reader.ReadInt64())
            { ClusterId = HasMore(reader) ? reader.ReadString() : "" },
            ViewAskedManifest => new SentinelViewRequest { OutlookVersion = reader.ReadInt32() },
            ViewManifest => new SentinelViewResponse(CompressedView.Read(bytes)),
            LeavesManifest => new UpcomingHandoverAnnouncement(reader.ReadString()),
            MembershipAskedManifest => new MembershipRequest(reader.ReadInt32()) { IsStranger = reader.ReadBoolean() },
            OtherClusterManifest => ReadOtherCluster(reader),
            MembersReachedManifest => ReadMembersReached(reader),
            SlotChangeManifest => new SlotChangeRequest(SlotMapLayout.ReadChange(reader), reader.ReadInt32()),
            ShardLoadManifest => new ShardLoadReport(new ShardLoad(reader.ReadString(), reader.ReadInt64(), reader.ReadInt64())
            {
                Leaves = reader.ReadBoolean(),
                IsIndivisible = reader.ReadBoolean(),
            }),
            RebalanceRequestManifest => ReadRebalanceRequest(reader),
            ShardAssignmentManifest =>
                new ShardAssignmentNotice(reader.ReadString(), ReadNodes(reader)) { ClusterId = HasMore(reader) ? reader.ReadString() : "" },
            QuorumNodesManifest => new QuorumNodesUpdate(reader.ReadString(), reader.ReadString()),
            LeaveAskedManifest => new ShutdownPermissionRequest(reader.ReadString(), reader.ReadInt32(), reader.ReadString(), reader.ReadInt64()),
            LeaveAnsweredManifest => new ShutdownPermissionResponse((NodeStopDecision)reader.ReadByte()),
            _ => throw new ArgumentException($"Unknown node message '{manifest}'.", nameof(manifest)),
        };
    }

    /// <summary>
    /// Whether the message has more fields to read. New fields are always added at the end of a message, where older versions neither write nor read them.
    /// </summary>
    private static bool HasMore(BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length;

    private static void WriteMemory(BinaryWriter writer, NodeAnnouncement announcement)
    {
        writer.Write(announcement.ClusterId);
        writer.Write(announcement.Witness is not null);
        if (announcement.Witness is { } witness)
        {
            writer.Write(witness.ShardName);
            writer.Write(witness.ShardSize);
            writer.Write(witness.HasQuorum);
            writer.Write(witness.MapVersion);
        }

        writer.Write(announcement.AsksForSettings);
        writer.Write(announcement.Zone);
        writer.Write(MessageSerializer.Write(announcement));
    }

    private static void WriteRequests(BinaryWriter writer, IReadOnlyList<byte[][]> requests)
    {
        writer.Write(requests.Count);
        foreach (var request in requests)
        {
            writer.Write(request.Length);
            foreach (var word in request)
            {
                Write(writer, word);
            }
        }
    }

    /// <summary>The lists grow as items are read, so a corrupt item count cannot cause a large allocation.</summary>
    private static List<byte[][]> ReadRequests(BinaryReader reader)
    {
        var requests = new List<byte[][]>();
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var words = new List<byte[]>();
            for (var count = reader.ReadInt32(); count > 0; count--)
            {
                words.Add(ReadBytes(reader));
            }

            requests.Add([.. words]);
        }

        return requests;
    }

    private static void WriteHostnames(BinaryWriter writer, IReadOnlyList<Shard> shards)
    {
        foreach (var shard in shards)
        {
            writer.Write(shard.Hostnames.Count > 0);
            foreach (var hostname in shard.Hostnames)
            {
                writer.Write(hostname);
            }
        }
    }

    private static ShardLayoutUpdate ReadShardLayoutUpdate(BinaryReader reader)
    {
        var (map, shards) = (SlotMapLayout.Read(reader), ReadShards(reader));
        var isWhole = HasMore(reader) && reader.ReadBoolean();
        for (var i = 0; i < shards.Length && HasMore(reader); i++)
        {
            if (reader.ReadBoolean())
            {
                shards[i] = shards[i] with { Hostnames = [.. shards[i].Nodes.Select(_ => reader.ReadString())] };
            }
        }

        return new ShardLayoutUpdate(map, shards) { IsWhole = isWhole, ClusterId = HasMore(reader) ? reader.ReadString() : "" };
    }

    /// <summary>The list grows as items are read, so a corrupt item count cannot cause a large allocation.</summary>
    private static ReachableMembersReport ReadMembersReached(BinaryReader reader)
    {
        var uids = new List<int>();
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            uids.Add(reader.ReadInt32());
        }

        return new ReachableMembersReport(uids);
    }

    private static NotInThisClusterReply ReadOtherCluster(BinaryReader reader)
    {
        var memberCount = reader.ReadInt32();
        return new NotInThisClusterReply(new ClusterMergePriority(reader.ReadInt32(), memberCount, reader.ReadString()), reader.ReadInt32());
    }

    private static RebalanceRequest ReadRebalanceRequest(BinaryReader reader)
    {
        var (share, version) = (new RebalanceMove(reader.ReadString(), reader.ReadString(), reader.ReadDouble()), reader.ReadInt64());
        return new RebalanceRequest(
            share with { Weights = HasMore(reader) ? new ShardLoadWeights(reader.ReadDouble(), reader.ReadDouble(), reader.ReadDouble()) : null }, version);
    }

    private static Shard[] ReadShards(BinaryReader reader)
    {
        var count = reader.ReadUInt16();
        if (count > SlotMap.ShardsMax)
        {
            throw new InvalidDataException($"A sentinel names {count} shards; at most {SlotMap.ShardsMax} are allowed.");
        }

        var shards = new Shard[count];
        for (var i = 0; i < count; i++)
        {
            shards[i] = SlotMapLayout.ReadShard(reader);
        }

        return shards;
    }

    private static ShardNode[] ReadNodes(BinaryReader reader)
    {
        var count = reader.ReadUInt16();
        if (count > SlotMapLayout.ReplicasMax)
        {
            throw new InvalidDataException($"A sentinel names {count} nodes of a shard; at most {SlotMapLayout.ReplicasMax} are allowed.");
        }

        var nodes = new ShardNode[count];
        for (var i = 0; i < count; i++)
        {
            nodes[i] = new ShardNode(reader.ReadString(), reader.ReadInt32());
        }

        return nodes;
    }

    private static void Write(BinaryWriter writer, byte[] bytes)
    {
        writer.Write(bytes.Length);
        writer.Write(bytes);
    }

    /// <summary>
    /// Reads a length-prefixed byte array. The length is checked against the rest of the message, so a corrupt length cannot cause a large allocation.
    /// </summary>
    private static byte[] ReadBytes(BinaryReader reader)
    {
        var length = reader.ReadInt32();
        return length <= reader.BaseStream.Length - reader.BaseStream.Position && length >= 0
            ? reader.ReadBytes(length)
            : throw new InvalidDataException($"A message field declares {length} bytes, which the message does not contain.");
    }

    private static ImmutableArray<string> ReadRoles(BinaryReader reader)
    {
        var count = reader.ReadByte();
        if (count > RolesMax)
        {
            throw new InvalidDataException($"A node announced {count} roles; at most {RolesMax} are allowed.");
        }

        var roles = ImmutableArray.CreateBuilder<string>(count);
        for (var i = 0; i < count; i++)
        {
            roles.Add(reader.ReadString());
        }

        return roles.MoveToImmutable();
    }
}
