using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.DataNode.Placement;

/// <summary>
/// Before a data node stops, asks the sentinels repeatedly until they confirm that its shard can do without it. <see cref="ShutdownPermissionWaitPolicy"/>
/// decides when to give up.
/// </summary>
internal sealed class LeavePermissionRequester(
    NodeSettings settings, TimeSpan timeout, SentinelMailboxes sentinels, IClusterLinks links, IMailbox keyspace, IActorWorkScheduler turns,
    MachineServices machine, ILog log)
{
    /// <summary>A wait shorter than this is not logged, because a sentinel always waits briefly to learn which other nodes are stopping.</summary>
    private const long LogAfterMs = 2_000;

    /// <summary>The number of randomly chosen data nodes asked at a time. It is limited because all nodes ask when a large cluster stops.</summary>
    private const int AskedNodesMax = 8;

    /// <summary>
    /// The interval between requests for permission to stop. It is short, because several nodes may be stopped together and each should learn of the others
    /// soon.
    /// </summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(300);

    private IMailbox? _replyTo;
    private ShutdownPermissionWaitPolicy? _wait;
    private bool _hasWarned;
    private bool _hasLoggedWait;

    /// <summary>Whether this data node is shutting down and still waits for the sentinels' permission to stop.</summary>
    public bool IsWaiting => _replyTo is not null;

    private long Now => machine.Clock.MonotonicMs;

    /// <summary>Starts asking the sentinels whether this data node may stop. Their decision is posted to <paramref name="asker"/>.</summary>
    public void Begin(AwaitLeavePermission ask, IMailbox asker)
    {
        var wait = _wait = new ShutdownPermissionWaitPolicy(ask.SinceMs, (long)timeout.TotalMilliseconds, Now);
        if (settings.IsSpare || timeout == TimeSpan.Zero)
        {
            asker.Post(NodeStopDecision.Go);
            return;
        }

        _replyTo = asker;
        turns.StartPeriodicTimer(nameof(LeavePermissionRequester), TimeSpan.Zero, AskInterval, () => Ask(wait));
    }

    /// <summary>Ends the data node's wait for the sentinels' permission to stop, and lets the node shut down.</summary>
    public void End(NodeStopDecision verdict)
    {
        turns.CancelTimer(nameof(LeavePermissionRequester));
        _replyTo?.Post(verdict);
        _replyTo = null;
    }

    /// <summary>
    /// Answers another data node that is stopping and cannot get an answer from the sentinels. That node wants to know whether any shard remains that could
    /// take its slots.
    /// </summary>
    public void OnAskedByDataNode(ShutdownPermissionRequest asked, IMailbox asker)
    {
        if (_wait is null && asked.ShardName != settings.Replication.MasterName)
        {
            asker.Post(new ShutdownPermissionResponse(NodeStopDecision.Stay));
        }
    }

    /// <summary>Called when a data node of another shard answers this stopping node that it will keep running.</summary>
    public void OnDataNodeAnswered() => _wait?.OnOtherShardReply(Now);

    /// <summary>Handles a sentinel's verdict on whether this node may stop.</summary>
    public void OnSentinelAnswered(NodeStopDecision verdict)
    {
        if (_wait is not { } wait)
        {
            return;
        }

        wait.OnSentinelReply(Now);
        if (verdict == NodeStopDecision.GoAndRelease)
        {
            // Ask the keyspace to confirm that no data is lost if this node leaves its shard. The keyspace sends its answer to ShardAssignment.
            keyspace.Post(new ReleaseShardAssignment(IsByOperator: false));
        }
        else if (verdict != NodeStopDecision.Stay)
        {
            End(verdict);
        }
        else if (!_hasLoggedWait && IsWaiting && wait.WaitedMs(Now) > LogAfterMs)
        {
            log.Info("This node waits for the sentinels before it stops: other shards may have to take over its keys first");
            _hasLoggedWait = true;
        }
    }

    private void Ask(ShutdownPermissionWaitPolicy wait)
    {
        var step = wait.Next(Now);
        if (step is ShutdownPermissionNextAction.StopAfterTimeout or ShutdownPermissionNextAction.StopAlone)
        {
            log.Warning(step == ShutdownPermissionNextAction.StopAlone
                ? "This node stops and keeps its shard assignment and its files: no sentinel answers, and no other shard keeps running"
                : "This node stops before other nodes have taken over its shard's data: akkakv.leave-timeout has expired. "
                    + "Start it again, or another one with its files");
            End(NodeStopDecision.Go);
            return;
        }

        if (step == ShutdownPermissionNextAction.WarnAndAskAll && !_hasWarned)
        {
            log.Warning("No sentinel answers, so this node's slots cannot move. It waits until akkakv.leave-timeout has expired: "
                + "start the sentinels, or send a second signal to end it now");
            _hasWarned = true;
        }

        var asked = new ShutdownPermissionRequest(
            settings.Gateway.ReachableHost, settings.Gateway.ReachablePort, settings.Replication.MasterName, wait.WaitedMs(Now));
        sentinels.TellAll(asked);
        if (step != ShutdownPermissionNextAction.AskSentinels)
        {
            AskOtherDataNodes(asked);
        }
    }

    private void AskOtherDataNodes(ShutdownPermissionRequest asked)
    {
        HostPort[] others = [.. links.OthersWith(RoleNames.Data)];
        machine.Random.Shuffle(others.AsSpan());
        foreach (var node in others.Take(AskedNodesMax))
        {
            links.At(node, ActorNames.Assignment).Post(asked);
        }
    }
}
