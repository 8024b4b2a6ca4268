using AkkaKv.Sentinel.Scripts;

namespace AkkaKv.Sentinel.Host;

/// <summary>The state of the notification and reconfiguration scripts, for a sentinel's commands.</summary>
internal interface IScriptRunner
{
    /// <summary>The sentinel's running and queued notification and reconfiguration scripts.</summary>
    IReadOnlyList<ScriptJob> Jobs { get; }

    /// <summary>The number of running notification and reconfiguration scripts.</summary>
    int RunningCount { get; }

    /// <summary>Applies the script timeouts that SENTINEL DEBUG has changed.</summary>
    void Change(SentinelTimings timings);
}
