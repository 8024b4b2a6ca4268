using System.Globalization;
using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Instances;

/// <summary>The facts a sentinel reads out of an instance's INFO, in Redis's field names. Unknown lines are skipped.</summary>
internal sealed class MonitoredNodeInfo
{
    public string? RunId { get; private set; }

    /// <summary>An AkkaKv node's cluster id; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>The highest feature level that an AkkaKv node in a cluster supports.</summary>
    public int SupportedLevel { get; private set; } = FeatureLevels.Initial;

    public InstanceRole? Role { get; private set; }

    public string? MasterHost { get; private set; }

    public int MasterPort { get; private set; }

    public bool MasterLinkUp { get; private set; }

    /// <summary>
    /// How long the replica's link to its master has been down, in milliseconds. It is -1000 if there never was a link, because Redis then reports -1 seconds.
    /// </summary>
    public long MasterLinkDownMs { get; private set; }

    public int? Priority { get; private set; }

    public long? ReplicaOffset { get; private set; }

    public long? MasterOffset { get; private set; }

    public bool IsAnnounced { get; private set; } = true;

    /// <summary>An AkkaKv replica could not execute all of its master's stream. Redis replicas do not report this.</summary>
    public bool MayDiffer { get; private set; }

    /// <summary>An AkkaKv node's quorum member state; null if the shard has no quorum.</summary>
    public QuorumReport? Quorum { get; private set; }

    /// <summary>An AkkaKv master has waited in vain for a lease.</summary>
    public bool HasLostLease { get; private set; }

    /// <summary>A disk error would make an AkkaKv replica refuse writes as a master.</summary>
    public bool CannotWrite { get; private set; }

    public List<HostPort> Replicas { get; } = [];

    public static MonitoredNodeInfo Parse(string info)
    {
        var report = new MonitoredNodeInfo();
        foreach (var range in info.AsSpan().Split('\n'))
        {
            var line = info.AsSpan()[range].TrimEnd('\r');
            var colon = line.IndexOf(':');
            if (colon > 0)
            {
                report.Read(line[..colon], line[(colon + 1)..]);
            }
        }
        return report;
    }

    public static MonitoredNodeInfo From(DataNodeReplicationStatus status) => new()
    {
        RunId = status.RunId,
        Role = status.Role,
        MasterHost = status.MasterAddress?.Host,
        MasterPort = status.MasterAddress?.Port ?? 0,
        MasterLinkUp = status.MasterLinkUp,
        MasterLinkDownMs = status.MasterLinkDownMs,
        Priority = status.Priority,
        ReplicaOffset = status.ReplicationOffset,
        MasterOffset = status.ReplicationOffset,
        MayDiffer = status.MayDiffer,
        CannotWrite = status.CannotWrite,
        HasLostLease = status.HasLostLease,
        Quorum = status.Quorum,
    };

    private void Read(ReadOnlySpan<char> field, ReadOnlySpan<char> value)
    {
        switch (field)
        {
            case "run_id":
                RunId = value.ToString();
                break;
            case "cluster_id":
                ClusterId = value.ToString();
                break;
            case "feature_level_supported":
                SupportedLevel = (int)Number(value);
                break;
            case "role":
                Role = value switch { "master" => InstanceRole.Master, "slave" => InstanceRole.Replica, _ => null };
                break;
            case "master_host":
                MasterHost = value.ToString();
                break;
            case "master_port":
                MasterPort = (int)Number(value);
                break;
            case "master_link_status":
                MasterLinkUp = value is "up";
                break;
            case "master_link_down_since_seconds":
                MasterLinkDownMs = Number(value) * 1000;
                break;
            case "slave_priority":
                Priority = (int)Number(value);
                break;
            case "slave_repl_offset":
                ReplicaOffset = Number(value);
                break;
            case "master_repl_offset":
                MasterOffset = Number(value);
                break;
            case "slave_data_may_differ":
                MayDiffer = value is "1";
                break;
            case "slave_cannot_write":
                CannotWrite = value is "1";
                break;
            case "quorum_standing":
                Quorum = QuorumReport.TryRead(value);
                break;
            case "write_lease":
                HasLostLease = value is "lost";
                break;
            case "replica_announced":
                IsAnnounced = value is not "0";
                break;
            default:
                if (field.StartsWith("slave") && field.Length > 5 && char.IsAsciiDigit(field[5]))
                {
                    ReadReplica(value);
                }

                break;
        }
    }

    /// <summary>Parses a replica's line in a master's INFO: <c>ip=…,port=…,state=…</c>, or Redis 2.6's <c>ip,port,state</c>.</summary>
    private void ReadReplica(ReadOnlySpan<char> value)
    {
        string? host = null;
        var port = 0;
        var position = 0;
        foreach (var range in value.Split(','))
        {
            var part = value[range];
            if (part.StartsWith("ip="))
            {
                host = part[3..].ToString();
            }
            else if (part.StartsWith("port="))
            {
                port = (int)Number(part[5..]);
            }
            else if (position == 0 && !part.Contains('='))
            {
                host = part.ToString();
            }
            else if (position == 1 && !part.Contains('='))
            {
                port = (int)Number(part);
            }

            position++;
        }
        if (!string.IsNullOrEmpty(host) && CopyPorts.IsValid(port))
        {
            Replicas.Add(new HostPort(host, port));
        }
    }

    private static long Number(ReadOnlySpan<char> text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
