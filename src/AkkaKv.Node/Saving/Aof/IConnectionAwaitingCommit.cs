namespace AkkaKv.Node.Saving.Aof;

/// <summary>A client's connection whose replies wait in the <see cref="ReplyDurabilityGate"/>. Called inside the keyspace actor.</summary>
internal interface IConnectionAwaitingCommit
{
    /// <summary>Replaces the replies that wait for their writes to become durable with an error. The caller calls <see cref="ReleaseHeld"/> next.</summary>
    void FailHeld(string error);

    /// <summary>
    /// Fails the replies that wait for their writes to become durable, because it is unknown whether a majority has those writes. The caller calls
    /// <see cref="ReleaseHeld"/> next.
    /// </summary>
    /// <param name="endsAnyway">Whether the client's connection is about to end.</param>
    void FailHeldUnknown(bool endsAnyway);

    /// <summary>Sends the replies that were held until their writes were durable.</summary>
    void ReleaseHeld();
}
