namespace AkkaKv.Sentinel;

/// <summary>A user's script that is to be run, runs, or waits to be run again.</summary>
/// <param name="Number">Counts up; the host names the process by it.</param>
/// <param name="Arguments">The script's path and arguments.</param>
public sealed record ScriptJob(long Number, IReadOnlyList<string> Arguments)
{
    /// <summary>The script's path.</summary>
    public string Path => Arguments[0];

    /// <summary>Whether its process was started and has not been seen to end.</summary>
    public bool IsRunning { get; internal set; }

    /// <summary>The process id once the host has reported it; otherwise 0.</summary>
    public int ProcessId { get; internal set; }

    /// <summary>When it was started last or, while it waits to be run again, when that is due; null before the first run. Monotonic milliseconds.</summary>
    public long? StartAt { get; internal set; }

    /// <summary>How often it was started.</summary>
    public int Tries { get; internal set; }
}
