namespace AkkaKv.Backup.Restoring;

/// <summary>The options of a restore.</summary>
internal sealed record RestoreOptions
{
    /// <summary>The Unix time to restore; null: the newest restore point.</summary>
    public long? AtMs { get; init; }

    /// <summary>Whether the restore first removes the target cluster's keys, functions and search indexes, and overwrites its users.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether the restore ends by giving the target the backup's settings.</summary>
    public bool WithSettings { get; init; }

    public bool IsDryRun { get; init; }

    /// <summary>Only keys that match this glob are removed and written. Functions, search indexes and users stay as they are.</summary>
    public byte[]? Match { get; init; }

    /// <summary>Only keys of these slots are removed and written.</summary>
    public SlotSet Slots { get; init; } = SlotSet.All;

    /// <summary>Whether the restore covers all keys, and so the functions, search indexes and users too.</summary>
    public bool IsWhole => Match is null && Slots.IsAll;

    /// <summary>Where the local copy of the data is kept while the restore runs.</summary>
    public string WorkDirectory { get; init; } = "/tmp";

    /// <summary>
    /// A description of the backup being restored. It is stored in a marker key that stays in the target cluster until the restore is complete.
    /// </summary>
    public string Description { get; init; } = "";

    /// <summary>How long the target may be unreachable; null: for ever.</summary>
    public long? UnreachableTimeoutMs { get; init; } = 60_000;
}
