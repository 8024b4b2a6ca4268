namespace AkkaKv.Backup.Copying;

/// <summary>The outcome of a live copy between two clusters.</summary>
/// <param name="IsCutOver">
/// True if source and target had equal data and the target was released for normal use; false if the copy was stopped before that.
/// </param>
/// <param name="Keys">The number of keys that were compared; 0 without a cutover.</param>
/// <param name="Digest">The digest of the data, which is equal on source and target; empty if the copy did not cut over.</param>
/// <param name="CompleteUntilMs">
/// The target has every write that was acknowledged before this Unix time; null: the target is incomplete, or its state is unknown.
/// </param>
/// <param name="PausedUntilMs">The Unix time at which the source takes writes again; null: it is not paused.</param>
/// <param name="PausedForMs">How long writes on the source cluster had been paused when the target cluster was opened for normal use.</param>
internal sealed record CopyReport(bool IsCutOver, long Keys, string Digest, long? CompleteUntilMs, long? PausedUntilMs, long PausedForMs)
{
    /// <summary>What the target lacks of the source, with the operator's consent.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];
}
