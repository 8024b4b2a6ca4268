namespace AkkaKv.Node.Saving.Aof;

/// <summary>A client's connection whose replies wait in the <see cref="CommitGate"/>. Called inside the keyspace actor.</summary>
internal interface IHeldConnection
{
    /// <summary>Replaces the waiting replies by an error. <see cref="ReleaseHeld"/> follows.</summary>
    void FailHeld(string error);

    /// <summary>Fails the waiting replies, because it is unknown whether a majority has their writes. <see cref="ReleaseHeld"/> follows.</summary>
    /// <param name="endsAnyway">Whether the client's connection is about to end.</param>
    void FailHeldUnknown(bool endsAnyway);

    /// <summary>Sends the replies that were held until their writes were durable.</summary>
    void ReleaseHeld();
}
