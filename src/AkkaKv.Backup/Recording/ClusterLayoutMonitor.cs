using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>Keeps the cluster's layout up to date in the background, so that a slow lookup delays no checkpoint.</summary>
internal sealed class ClusterLayoutMonitor(BackupRecorderContext run, ClusterFinder finder, ClusterLayout first)
{
    private const string Topic = "Finding the masters";
    private const long RetryMs = 200;
    private const long WrongAddressAfterMs = 2_000;
    private const long UnassignedAfterMs = 30_000;

    private string _clusterId = first.ClusterId;
    private long? _shrunkAt;

    public ClusterLayout Layout { get; private set; } = first;

    /// <summary>The hash slots that are assigned to some shard of the cluster. A restore point must cover all of them.</summary>
    public SlotSet Assigned { get; private set; } = SlotsOf(first);

    /// <summary>
    /// Whether the known cluster layout may be out of date, because a master failed or contradicted it. The layout is then looked up again soon.
    /// </summary>
    public bool IsSuspect { get; set; }

    /// <summary>Finds the cluster's initial layout. Waits through a failover, but fails soon if no server answers at the address.</summary>
    public static async Task<ClusterLayout> FindFirstAsync(
        JobEventLoop loop, ClusterFinder finder, ServerConnectionOptions access, long patienceMs, CancellationToken stop)
    {
        var startedAt = loop.NowMs;
        var hasAnswered = false;
        while (true)
        {
            try
            {
                return await finder.FindAsync(stop);
            }
            catch (BackupException e) when (e.IsTransient)
            {
                if (!hasAnswered && await AnswersAsync(loop, access, stop))
                {
                    hasAnswered = true;
                    loop.Log.Warning("{0}: {1}. Trying again", Topic, e.Message.TrimEnd('.'));
                }

                if (loop.NowMs - startedAt >= (hasAnswered ? patienceMs : WrongAddressAfterMs))
                {
                    throw;
                }
            }

            await loop.DelayAsync(RetryMs, stop);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var dueAt = run.Loop.NowMs + run.Options.LayoutIntervalMs;
            do
            {
                await run.Loop.DelayAsync(RetryMs, stop);
            }
            while (!IsSuspect && run.Loop.NowMs < dueAt);

            IsSuspect = false;
            try
            {
                Adopt(await finder.FindAsync(stop));
                run.Resolve(Topic);
            }
            catch (BackupException e)
            {
                run.Report(Topic, e.Message);
            }
        }
    }

    /// <summary>
    /// Throws if the source's cluster id has changed. A new, empty cluster at the old addresses must not overwrite the data in a backup archive or a standby
    /// cluster.
    /// </summary>
    public void RequireSameCluster(string clusterId)
    {
        if (_clusterId.Length == 0)
        {
            _clusterId = clusterId;
        }
        else if (clusterId.Length > 0 && clusterId != _clusterId)
        {
            throw new BackupException(BackupFailureKind.InUse,
                $"The source is now cluster {clusterId} instead of {_clusterId}, and is not recorded. A new cluster needs a new archive or copy");
        }
    }

    private void Adopt(ClusterLayout layout)
    {
        RequireSameCluster(layout.ClusterId);
        Layout = layout;

        // Keep counting a hash slot as assigned for a while after it disappears from the layout, because the node that was asked may omit it only briefly. A
        // restore point without that slot would silently lose the slot's keys.
        var slots = SlotsOf(layout);
        _shrunkAt = Assigned.Except(slots).IsEmpty ? null : _shrunkAt ?? run.Loop.NowMs;
        Assigned = run.Loop.NowMs - _shrunkAt >= UnassignedAfterMs ? slots : Assigned.Union(slots);
    }

    private static SlotSet SlotsOf(ClusterLayout layout) => new(layout.Masters.SelectMany(master => master.Slots.Ranges));

    private static async Task<bool> AnswersAsync(JobEventLoop loop, ServerConnectionOptions access, CancellationToken stop)
    {
        foreach (var address in access.OtherAddresses.Prepend(access.Address))
        {
            if (await AnswersAsync(loop, access, address, stop))
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> AnswersAsync(JobEventLoop loop, ServerConnectionOptions access, HostPort address, CancellationToken stop)
    {
        try
        {
            using var connection = await ServerConnection.OpenAsync(loop, access, address, stop);
            await connection.CallAsync(["PING"], stop);
            return true;
        }
        catch (BackupException e)
        {
            return !e.IsTransient;
        }
    }
}
