using AkkaKv.Cluster;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Tests.Sentinel.World;

/// <summary>
/// A fake data node with just enough behaviour to be monitored by a sentinel: it answers PING and INFO, and accepts the transaction that changes its role.
/// </summary>
internal sealed class FakeMonitoredDataNode(SentinelGroupSimulation world, int port)
{
    private int _starts;

    public int Port { get; } = port;

    public HostPort Address => new("127.0.0.1", Port);

    public bool IsAlive { get; private set; }

    /// <summary>Whether the instance is paused as by SIGSTOP: the kernel still accepts connections, but nothing is answered.</summary>
    public bool IsFrozen { get; set; }

    /// <summary>The instance ignores orders to change its role.</summary>
    public bool Disobeys { get; set; }

    /// <summary>The instance refuses the sentinels' logins: they have no password for it, or a wrong one.</summary>
    public bool RefusesLogins { get; set; }

    /// <summary>The instance reports that it could not execute all of its master's stream.</summary>
    public bool MayDiffer { get; set; }

    /// <summary>The quorum state that the fake data node reports to the sentinels; null if its shard does not use a quorum.</summary>
    public QuorumReport? Quorum { get; set; }

    /// <summary>As a master, the instance reports that it refuses writes because it has no lease.</summary>
    public bool HasLostLease { get; set; }

    /// <summary>The port of the master that the instance follows; 0 if it is a master.</summary>
    public int MasterPort { get; set; }

    public long FollowsSince { get; set; }

    public long Offset { get; set; }

    public int Priority { get; set; } = 100;

    /// <summary>The senders (sentinels) of the INFO requests that this instance has answered, one entry per request.</summary>
    public List<string> InfoAskers { get; } = [];

    /// <summary>The downtime that the instance reports while its link to its master is down.</summary>
    public int LinkDownSeconds { get; set; } = 1;

    public string RunId => $"{Port}{_starts:D2}".PadLeft(40, 'a');

    public bool MasterLinkIsUp => MasterPort != 0 && world.Now - FollowsSince >= 5
        && world.Instance(MasterPort) is { IsAlive: true, IsFrozen: false } && world.CanTalk(Port.ToString(), MasterPort.ToString());

    public void Start(int masterPort)
    {
        _starts++;
        IsAlive = true;
        IsFrozen = false;
        MasterPort = masterPort;
        FollowsSince = world.Now;
    }

    public void Stop() => IsAlive = false;

    public (InstanceReplyKind Kind, string Text) Execute(string sentinel, int link, IReadOnlyList<string> command)
    {
        switch (command[0])
        {
            case not "AUTH" when RefusesLogins:
                return (InstanceReplyKind.Error, "NOAUTH Authentication required.");
            case "PING":
                return (InstanceReplyKind.Status, "PONG");
            case "INFO":
                InfoAskers.Add(sentinel);
                return (InstanceReplyKind.Text, Info());
            case "PUBLISH":
                world.Publish(this, command[2]);
                return (InstanceReplyKind.Other, "");
            case "SLAVEOF" when Disobeys:
                return (InstanceReplyKind.Status, "QUEUED");
            case "SLAVEOF":
                var newMaster = command[1] == "NO" ? 0 : int.Parse(command[2]);
                if (newMaster != MasterPort)
                {
                    FollowsSince = world.Now;
                }

                MasterPort = newMaster;
                return (InstanceReplyKind.Status, "QUEUED");
            case "CLIENT" when command[1] == "KILL" && command[3] == "normal":
                world.DropLinks(this, except: (sentinel, link));
                return (InstanceReplyKind.Status, "QUEUED");
            default:
                return (InstanceReplyKind.Status, "OK");
        }
    }

    private string Info()
    {
        var lines = new List<string> { "# Server", "redis_version:7.0.15", $"run_id:{RunId}", "# Replication" };
        if (MasterPort == 0)
        {
            lines.Add("role:master");
            if (HasLostLease)
            {
                lines.Add("write_lease:lost");
            }

            var index = 0;
            foreach (var replica in world.Instances.Where(other => other.IsAlive && other.MasterPort == Port && other.MasterLinkIsUp))
            {
                lines.Add($"slave{index++}:ip=127.0.0.1,port={replica.Port},state=online,offset={replica.Offset},lag=0");
            }
        }
        else
        {
            lines.Add("role:slave");
            lines.Add("master_host:127.0.0.1");
            lines.Add($"master_port:{MasterPort}");
            lines.Add($"master_link_status:{(MasterLinkIsUp ? "up" : "down")}");
            lines.Add($"slave_repl_offset:{Offset}");
            if (!MasterLinkIsUp)
            {
                lines.Add($"master_link_down_since_seconds:{LinkDownSeconds}");
            }

            lines.Add($"slave_data_may_differ:{(MayDiffer ? 1 : 0)}");
            lines.Add($"slave_priority:{Priority}");
        }
        lines.Add($"master_repl_offset:{Offset}");
        if (Quorum is not null)
        {
            lines.Add($"quorum_standing:{Quorum}");
        }

        return string.Join("\r\n", lines) + "\r\n";
    }
}
