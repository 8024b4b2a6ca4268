namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>Replies of a client's connection that wait in the <see cref="ReplyDurabilityGate"/>. Called inside the keyspace actor.</summary>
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

    /// <summary>Ends the wait. The caller calls <see cref="SendReleased"/> when it has released all that it can, so that replies share one send.</summary>
    void ReleaseHeld();

    /// <summary>Sends the connection's released replies, unless earlier ones still wait.</summary>
    void SendReleased();
}
