namespace AkkaKv.Engine.Sessions;

/// <summary>The state of a session whose request was executed, and whose reply waits in <see cref="Execution.RepliesAwaitingDisk"/>.</summary>
internal sealed record BlockedOnDisk(ClientSession Session) : BlockedState
{
    /// <inheritdoc/>
    public override bool CanBeUnblocked => false;

    /// <summary>How many file operations, or changes of the catalog, have not ended yet.</summary>
    public int Operations { get; set; }

    /// <summary>Whether the reply acknowledges or reveals data, which a replaced master must not do.</summary>
    public bool IsAboutData { get; set; }

    /// <summary>The reply if all operations succeed.</summary>
    public byte[] Reply { get; set; } = [];

    /// <summary>Where <see cref="Reply"/> began in the session's output.</summary>
    public long Start { get; set; }

    /// <summary>Whether the outcome of an operation decides a reply.</summary>
    public bool MayFail { get; set; }

    /// <summary>The errors of failed operations, by where their command's reply began in the session's output.</summary>
    public SortedList<long, string> Errors { get; } = [];

    /// <summary>The error that replaces the whole reply; null if there is none.</summary>
    public string? UnknownOutcome { get; set; }

    /// <summary>The monotonic time since which the disk has made no progress; null before the first check.</summary>
    public long? StalledSinceMs { get; set; }
}
