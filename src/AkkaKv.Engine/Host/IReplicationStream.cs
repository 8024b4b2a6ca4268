namespace AkkaKv.Engine.Host;

/// <summary>The destination of propagated writes, which feeds the replication buffer and the append-only file.</summary>
public interface IReplicationStream
{
    /// <summary>
    /// Appends propagated commands as RESP arrays. The bytes are only valid during the call. A long command or a transaction may come in several
    /// pieces; the last piece of what one request or one <c>Cron</c> propagates is followed by <see cref="EndOfCommand"/>.
    /// </summary>
    void Append(ReadOnlySpan<byte> bytes);

    /// <summary>Appends a command that changes no data, for replicas only; the append-only file does not need it.</summary>
    void AppendForReplicas(ReadOnlySpan<byte> bytes) => Append(bytes);

    /// <summary>
    /// Whether anything consumes the propagated commands; if not, they need not be encoded. On a replica the only possible consumer is the append-only file,
    /// because sub-replicas get the master's stream unchanged.
    /// </summary>
    bool HasConsumers(bool isReplica) => !isReplica;

    /// <summary>
    /// Signals that all commands propagated by one request have been appended to the replication stream, so the replication offset is now at a command
    /// boundary.
    /// </summary>
    void EndOfCommand()
    {
    }

    /// <summary>Takes the place of <see cref="EndOfCommand"/> if the request's transaction stays open for later requests and their results.</summary>
    void EndOfCommandInTransaction()
    {
    }
}
