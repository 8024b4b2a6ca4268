using AkkaKv.Cluster;
using AkkaKv.Platform;

namespace AkkaKv.Sentinel.Fencing;

/// <summary>Proves that a lease holder's process has exited, so that sentinels need not wait for the lease to expire.</summary>
/// <remarks>
/// In each lease request a master names its beacon, a random name that the kernel holds as long as the process exists (<see cref="IProcessLivenessBeacons"/>).
/// A sentinel that has found the beacon runs on the same kernel; if the beacon is later absent, the process has no thread left that could answer a client.
/// Absence alone proves nothing, because every beacon of another machine is absent. A run id belongs to one process, so the proof stays valid however late it
/// arrives, and one sentinel's observation is enough for all sentinels.
/// </remarks>
internal sealed class ProcessExitDetector(MasterMonitorState monitor)
{
    /// <summary>
    /// How often to check whether the master's process still holds its beacon, a kernel-held name that vanishes when the process exits. One check is not
    /// enough: the kernel closes a process's sockets one by one, so the beacon may briefly outlast the connection.
    /// </summary>
    private const long ProbeEveryMs = 5;

    private LeaseRequest? _watched;
    private bool _wasPresent;

    /// <summary>The run id of the last lease holder that is proven to have exited; empty: none.</summary>
    public string EndedRunId { get; private set; } = "";

    /// <summary>When <see cref="HasEnded"/> should next be called to check whether the lease holder's process has exited.</summary>
    public long NextDeadline => IsWorthProbing ? monitor.Now + ProbeEveryMs : long.MaxValue;

    private bool IsWorthProbing => _wasPresent && !monitor.Master.Link.IsUp;

    /// <summary>Starts watching for the exit of the master process to which this sentinel has granted the lease.</summary>
    public void Watch(LeaseRequest holder)
    {
        if (_watched?.RunId == holder.RunId)
        {
            return;
        }

        _watched = holder;
        _wasPresent = Probe(holder) == ProcessLiveness.Present;
    }

    /// <summary>Whether this sentinel or another one has seen the lease holder's process exit.</summary>
    public bool HasEnded()
    {
        if (_watched is not { } holder || !monitor.Settings.TrustHardEvidence)
        {
            return false;
        }

        if (!IsReported(holder.RunId) && !(IsWorthProbing && Probe(holder) == ProcessLiveness.Absent))
        {
            return false;
        }

        EndedRunId = holder.RunId;
        return true;
    }

    private bool IsReported(string runId)
    {
        foreach (var peer in monitor.Peers)
        {
            if (peer.Hello is { EndedRunId.Length: > 0 } hello && hello.EndedRunId == runId)
            {
                return true;
            }
        }

        return false;
    }

    private ProcessLiveness Probe(LeaseRequest request) =>
        request.Beacon.Length > 0 && monitor.Beacons is { } beacons ? beacons.Probe(request.Beacon) : ProcessLiveness.Unknown;
}
