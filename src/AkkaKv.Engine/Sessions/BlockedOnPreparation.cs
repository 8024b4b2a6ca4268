using AkkaKv.Engine.Host;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Sessions;

/// <summary>The state of a session whose request is not executed yet, and waits in <see cref="Execution.RequestsAwaitingDisk"/>.</summary>
internal sealed record BlockedOnPreparation(ClientSession Session, OwnedRequestArguments Request) : QueuedForResume(Session, Request)
{
    /// <summary>The results that have arrived.</summary>
    public Dictionary<FilePreparation, FilePreparationResult> Results { get; } = [];

    /// <summary>How many results are missing. The request is refused if it is resumed before this is 0.</summary>
    public int Missing { get; set; }

    /// <summary>The monotonic time at which the wait began; null before the first check.</summary>
    public long? SinceMs { get; set; }
}
