namespace AkkaKv.Backup.Copying;

/// <summary>The options of a <see cref="CopyJob"/>.</summary>
internal sealed record CopyOptions
{
    /// <summary>The directory that holds the source's snapshots and replication streams until the cutover.</summary>
    public required string WorkDirectory { get; init; }

    /// <summary>Whether the copy's initial load may delete any data that the target server already holds.</summary>
    public bool Replaces { get; init; }

    /// <summary>
    /// Whether <see cref="Replaces"/> may delete the keys that an earlier copy wrote to the target server, even when the source server seems to have lost its
    /// data.
    /// </summary>
    public bool Forces { get; init; }

    /// <summary>Whether the cutover may happen although the target cannot hold some of the source's keys, indexes or users.</summary>
    public bool AcceptsDataLoss { get; init; }

    /// <summary>Whether the target gets the settings of the source's catalog, and their changes.</summary>
    public bool WithSettings { get; init; }

    /// <summary>How long the source's writes stay paused after the cutover.</summary>
    public long PauseMs { get; init; }
}
