using AkkaKv.Sentinel;

namespace AkkaKv.Node.SentinelNode;

/// <summary>The users' scripts, as a sentinel's commands see them.</summary>
internal interface IScriptRunner
{
    /// <summary>The scripts that run or wait.</summary>
    IReadOnlyList<ScriptJob> Jobs { get; }

    /// <summary>How many run now.</summary>
    int RunningCount { get; }

    /// <summary>SENTINEL DEBUG has changed how long they may take.</summary>
    void Change(SentinelTimings timings);
}
