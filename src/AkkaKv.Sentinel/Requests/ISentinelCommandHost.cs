using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Scripts;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Requests;

/// <summary>
/// What the SENTINEL commands that concern the whole sentinel, rather than one master, need from the component that runs its master monitors.
/// </summary>
public interface ISentinelCommandHost
{
    /// <summary>This sentinel's id.</summary>
    string MyId { get; }

    /// <summary>The watched masters, by name.</summary>
    IReadOnlyList<MasterSummary> Masters { get; }

    /// <summary>The sentinel's current periods and timeouts.</summary>
    SentinelTimings Timings { get; }

    /// <summary>The sentinel's current options (SENTINEL CONFIG).</summary>
    SentinelOptions Options { get; }

    /// <summary>The current time in monotonic milliseconds.</summary>
    long NowMs { get; }

    /// <summary>The notification and reconfiguration scripts that are running or queued.</summary>
    IReadOnlyList<ScriptJob> Scripts { get; }

    /// <summary>The planned slot moves and shard assignments, one per line.</summary>
    IReadOnlyList<string> Plan => [];

    /// <summary>Starts watching a master, and records that in the sentinel's state.</summary>
    void Watch(MasterSettings settings);

    /// <summary>Stops watching a master, and records that in the sentinel's state.</summary>
    void Unwatch(string masterName);

    /// <inheritdoc cref="FeatureLevelAgreement.Forget"/>
    bool ForgetProcess(string address) => false;

    /// <summary>Answers SENTINEL MACHINES. Returns false if the cluster has no roster.</summary>
    bool TryListMachines(ReplyWriter reply) => false;

    /// <summary>Answers SENTINEL REMOVE-MACHINE. Returns false if the cluster has no roster.</summary>
    bool TryRemoveMachine(string host, bool isDryRun, ReplyWriter reply) => false;

    /// <summary>Answers SENTINEL MIN-SHARDS. Returns false if the cluster has no roster.</summary>
    bool TrySetMinShards(long count, ReplyWriter reply) => false;

    /// <summary>Resets the monitor of a master.</summary>
    void Reset(string masterName);

    /// <summary>Applies new periods and timeouts to the sentinel and all its monitors.</summary>
    void ChangeTimings(SentinelTimings timings);

    /// <summary>Applies new sentinel-wide options.</summary>
    void ChangeOptions(SentinelOptions options);

    /// <summary>Sets the flags of SENTINEL SIMULATE-FAILURE in all monitors.</summary>
    void SimulateFailures(int flags);

    /// <summary>Writes the sentinel's state to disk now. Returns null on success, or the error.</summary>
    string? Flush();

    /// <summary>Whether a file exists at the path and this process may execute it.</summary>
    bool CanExecute(string path);

    /// <summary>Whether a host name can be resolved, as SENTINEL MONITOR demands.</summary>
    bool CanResolve(string host);
}
