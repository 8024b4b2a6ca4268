using AkkaKv.Protocol;
using AkkaKv.Sentinel.Failover;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Reports;

namespace AkkaKv.Sentinel.Requests;

/// <summary>The subcommands of SENTINEL that one monitor answers. Replies and error texts are Redis's.</summary>
public static class PerMasterSentinelCommands
{
    /// <summary>Executes a SENTINEL subcommand for the master that the given monitor watches.</summary>
    /// <param name="monitor">The master's monitor.</param>
    /// <param name="now">The current time in monotonic milliseconds.</param>
    /// <param name="request">SENTINEL and its arguments; the number of arguments was checked.</param>
    /// <param name="reply">Receives the reply. The caller must not send it before it has performed the effects in <paramref name="outbox"/>.</param>
    /// <param name="outbox">Receives the effects that the caller must perform.</param>
    public static void Execute(MasterMonitor monitor, long now, SentinelArguments request, ReplyWriter reply, SentinelOutbox outbox)
    {
        monitor.Step(now, MonitorTimerElapsed.Instance, outbox);
        switch (request[1].ToLowerInvariant())
        {
            case "master" or "masters" or "primary" or "primaries":
                InstanceStatusReplyFields.WriteMaster(monitor, reply);
                break;
            case "replicas" or "slaves":
                WriteReplicas(monitor, reply);
                break;
            case "sentinels":
                reply.Array(monitor.State.Peers.Count);
                foreach (var peer in monitor.State.Peers)
                {
                    InstanceStatusReplyFields.WriteSentinel(monitor.State, peer, reply);
                }

                break;
            case "ckquorum":
                CheckQuorum(monitor.State, reply);
                break;
            case "failover":
                StartFailover(monitor, now, isCoordinated: request.Count > 3, reply, outbox);
                break;
            case "is-master-down-by-addr" or "is-primary-down-by-addr":
                IsMasterDown(monitor, now, request, reply, outbox);
                break;
            case "info-cache":
                WriteInfoCache(monitor.State, reply);
                break;
            case "forget":
                Forget(monitor, now, request[3], reply, outbox);
                break;
            case "accept-data-loss" when monitor.HasRoster && AcceptDataLossPlan.FindObstacleForMachines(monitor.State) is { } obstacle:
                reply.Error($"NOQUORUM {obstacle}");
                break;
            case "accept-data-loss" when request.Count > 3:
                WriteLossPlan(monitor.State, reply);
                break;
            case "accept-data-loss":
                monitor.Step(now, DataLossAccepted.Instance, outbox);
                reply.Ok();
                break;
            case "timeline":
                FailoverTimelineReply.Write(monitor.State, reply);
                break;
            case "set":
                SentinelSetCommand.Set(monitor, now, request, reply, outbox);
                break;
            default:
                throw new ArgumentException($"SENTINEL {request[1]} is not answered by a master's monitor.", nameof(request));
        }
    }

    /// <summary>Replicas that do not want to be announced (replica-announced no) are not shown, as in Redis.</summary>
    private static void WriteReplicas(MasterMonitor monitor, ReplyWriter reply)
    {
        var announced = monitor.State.Replicas.FindAll(replica => replica.IsAnnounced);
        reply.Array(announced.Count);
        foreach (var replica in announced)
        {
            InstanceStatusReplyFields.WriteReplica(monitor.State, replica, reply);
        }
    }

    private static void WriteLossPlan(MasterMonitorState state, ReplyWriter reply)
    {
        var lines = AcceptDataLossPlan.Describe(state);
        reply.Array(lines.Count);
        foreach (var line in lines)
        {
            reply.Bulk(line);
        }
    }

    private static void CheckQuorum(MasterMonitorState state, ReplyWriter reply)
    {
        var (usable, problems) = SentinelQuorumCheck.Of(state);
        if (problems.Count == 0)
        {
            reply.SimpleString(Bytes($"OK {usable} usable Sentinels. Quorum and failover authorization can be reached"));
        }
        else
        {
            reply.Error($"NOQUORUM {usable} usable Sentinels. {string.Join(". ", problems)}");
        }
    }

    private static void StartFailover(MasterMonitor monitor, long now, bool isCoordinated, ReplyWriter reply, SentinelOutbox outbox)
    {
        if (monitor.Failover.IsRunning)
        {
            reply.Error("INPROG Failover already in progress");
        }
        else if (!ReplicaSelection.IsAnyEligible(monitor.State))
        {
            reply.Error("NOGOODSLAVE No suitable replica to promote");
        }
        else if (isCoordinated && (monitor.State.Master.IsDown || !monitor.State.Master.Link.IsUp))
        {
            reply.Error("NOMASTER The master cannot be reached, so it cannot hand over; omit COORDINATED to promote a replica anyway");
        }
        else if (!monitor.MayVote)
        {
            // This sentinel has lost its saved state and may already have voted in the next epoch, so it must not start an election yet. Redis has no
            // equivalent error.
            reply.Error("TRYAGAIN This Sentinel started without its state and has not heard from all the others yet");
        }
        else
        {
            monitor.Step(now, new FailoverRequested(isCoordinated), outbox);
            reply.Ok();
        }
    }

    private static void Forget(MasterMonitor monitor, long now, string name, ReplyWriter reply, SentinelOutbox outbox)
    {
        if (monitor.State.Replicas.Find(known => known.ShownAddress.ToString() == name) is not { } replica)
        {
            reply.Error("ERR No such replica of that master");
        }
        else if (!replica.IsDown)
        {
            reply.Error("ERR The replica is not down; it would be found again at once");
        }
        else
        {
            monitor.Step(now, new ReplicaRemoved(replica.Address), outbox);
            reply.Ok();
        }
    }

    /// <summary>IS-MASTER-DOWN-BY-ADDR, with which Redis Sentinels and some tools ask whether the master is down, and request a vote.</summary>
    private static void IsMasterDown(
        MasterMonitor monitor, long now, SentinelArguments request, ReplyWriter reply, SentinelOutbox outbox)
    {
        if (!request.TryNumber(4, out var epoch))
        {
            reply.Error("ERR value is not an integer or out of range");
            return;
        }
        var state = monitor.State;
        var isDown = state.Master.IsDown && !state.InTilt;
        var leader = "*";
        long leaderEpoch = 0;
        if (request[5] != "*")
        {
            (leader, leaderEpoch) = monitor.Vote(now, request[5], epoch, outbox);
            if (leader.Length == 0)
            {
                leader = "*";
            }
        }
        WriteMasterDownReply(reply, isDown, leader, leaderEpoch);
    }

    /// <summary>Writes the reply to IS-MASTER-DOWN-BY-ADDR: the down flag, the current vote (<c>*</c> for none), and its epoch.</summary>
    internal static void WriteMasterDownReply(ReplyWriter reply, bool isDown, string leader, long leaderEpoch)
    {
        reply.Array(3);
        reply.Integer(isDown ? 1 : 0);
        reply.Bulk(leader);
        reply.Integer(leaderEpoch);
    }

    private static void WriteInfoCache(MasterMonitorState state, ReplyWriter reply)
    {
        reply.Bulk(state.Settings.Name);
        reply.Array(1 + state.Replicas.Count);
        foreach (var instance in state.Instances)
        {
            reply.Array(2);
            reply.Integer(instance.RefreshedAt is { } refreshed ? state.Now - refreshed : 0);
            if (instance.InfoText is { } text)
            {
                reply.Bulk(text);
            }
            else
            {
                reply.NullBulk();
            }
        }
    }

    private static ReadOnlySpan<byte> Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);
}
