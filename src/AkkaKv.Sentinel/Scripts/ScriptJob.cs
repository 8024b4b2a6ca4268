namespace AkkaKv.Sentinel.Scripts;

/// <summary>A job that runs a user's script on the sentinel. The job is queued, running, or waiting for a retry.</summary>
/// <param name="Number">The job's sequence number, by which the sentinel's host code identifies the process that runs the script.</param>
/// <param name="Arguments">The script's path and arguments.</param>
public sealed record ScriptJob(long Number, IReadOnlyList<string> Arguments)
{
    /// <summary>The script's path.</summary>
    public string Path => Arguments[0];

    /// <summary>Whether the script's process was started and has not been seen to end.</summary>
    public bool IsRunning { get; internal set; }

    /// <summary>The script's process id once the host has reported it; otherwise 0.</summary>
    public int ProcessId { get; internal set; }

    /// <summary>
    /// When the script was last started or, while it waits for a retry, when the retry is due; null before the first run. Monotonic milliseconds.
    /// </summary>
    public long? StartAt { get; internal set; }

    /// <summary>How many times the script has been started.</summary>
    public int Tries { get; internal set; }
}
