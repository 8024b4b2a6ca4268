using Akka.Actor;
using AkkaKv.Actors.Messages;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Upgrade;

/// <summary>Reads a <see cref="NodeMessage"/> of feature level 1.</summary>
public sealed class NodeMessageReader(ExtendedActorSystem system) : Level1MessageReader(system)
{
    /// <inheritdoc/>
    public override int Identifier => 7001;

    /// <inheritdoc/>
    protected override object? Read(BinaryReader reader, string manifest) => manifest switch
    {
        "node-announcement/1" => ReadAnnouncement(reader, hasDigest: false),
        "node-announcement/2" => ReadAnnouncement(reader, hasDigest: true),
        "data-node-status/1" => ReadStatus(reader),
        "keyspace-at-work/1" => new BusyNodeHeartbeat(reader.ReadString(), reader.ReadInt32(), reader.ReadString(), reader.ReadInt64()),
        "master-changed/1" =>
            new MasterChanged(reader.ReadString(), reader.ReadString(), reader.ReadInt32(), reader.ReadInt64()) { ClusterId = ReadTrailingString(reader) },
        "master-leaves/1" => new UpcomingHandoverAnnouncement(reader.ReadString()),
        "sentinel-view-asked/1" => new SentinelViewRequest { OutlookVersion = reader.ReadInt32() },
        "sentinel-view/1" => new SentinelViewResponse(CompressedView.Read(ReadRest(reader))),
        "membership-asked/1" => new MembershipRequest(reader.ReadInt32()) { IsStranger = reader.ReadBoolean() },
        "other-cluster/1" => ReadOtherCluster(reader),
        "members-reached/1" => ReadMembersReached(reader),
        _ => null,
    };

    /// <summary>Skips the fields, because a complete copy by the schema follows them.</summary>
    private static object ReadAnnouncement(BinaryReader reader, bool hasDigest)
    {
        SkipStrings(reader, reader.ReadByte() + 1); // Roles and host.
        reader.ReadInt32(); // Port.
        SkipStrings(reader, 2); // Id and master's name.
        reader.ReadBytes(hasDigest ? sizeof(long) : 0);
        reader.ReadString(); // Cluster id.
        if (reader.ReadBoolean())
        {
            reader.ReadString(); // Shard.
            reader.ReadBytes(sizeof(int) + sizeof(bool) + sizeof(long)); // Its size, quorum and map version.
        }

        reader.ReadBoolean(); // Request for settings.
        reader.ReadString(); // Zone.
        return MessageSerializer.Read(ReadRest(reader));
    }

    /// <inheritdoc cref="ReadAnnouncement"/>
    private static object ReadStatus(BinaryReader reader)
    {
        reader.ReadString(); // Host.
        reader.ReadInt32(); // Port.
        reader.ReadString(); // Run id.
        reader.ReadBoolean(); // Role.
        reader.ReadString(); // Master's host.
        reader.ReadBytes(sizeof(int) + sizeof(bool) + sizeof(long) + sizeof(int) + sizeof(bool)); // Master's port, link, offset, priority and divergence.
        SkipStrings(reader, 2); // Quorum and host name.
        reader.ReadInt64(); // Node timeout.
        reader.ReadString(); // Zone.
        return MessageSerializer.Read(ReadRest(reader));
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

    private static void SkipStrings(BinaryReader reader, int count)
    {
        for (var i = 0; i < count; i++)
        {
            reader.ReadString();
        }
    }

    private static byte[] ReadRest(BinaryReader reader) => reader.ReadBytes((int)(reader.BaseStream.Length - reader.BaseStream.Position));
}
