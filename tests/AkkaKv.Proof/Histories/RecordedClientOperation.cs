namespace AkkaKv.Proof.Histories;

/// <summary>The kind of operation that a client requested.</summary>
public enum OperationKind
{
    /// <summary>RPUSH or SADD of a unique element.</summary>
    Add,

    /// <summary>INCR; the result is the counter's new value.</summary>
    Increment,

    /// <summary>SET of a unique value.</summary>
    Write,

    /// <summary>GET; the result is the value, null if there was none.</summary>
    Read,

    /// <summary>A DEL of the operation's key.</summary>
    Delete,

    /// <summary>LPOP; the result is the element, null if there was none.</summary>
    Take,
}

/// <summary>How an operation ended, as far as its client can know.</summary>
public enum OperationOutcome
{
    /// <summary>The server replied that the operation was executed.</summary>
    Acknowledged,

    /// <summary>The server replied that the operation was not executed (READONLY, TRYAGAIN, NOREPLICAS, LOADING, …).</summary>
    Refused,

    /// <summary>The operation may or may not be executed, now or later: there was no reply, the connection broke, or the error is ambiguous.</summary>
    Unknown,
}

/// <summary>One operation of one client, from the moment before it was sent to the moment after its answer was read.</summary>
/// <param name="Connection">The number of the connection that carried the operation; each new connection has a new number.</param>
/// <param name="Key">The key that the operation read or wrote.</param>
/// <param name="Kind">The kind of operation requested.</param>
/// <param name="Value">The value written or added, or for a read or an increment the value returned; null for none.</param>
/// <param name="InvokedUs">The time just before the request was sent, in microseconds of the run's clock.</param>
/// <param name="CompletedUs">The time when the reply was read or the client gave up, in microseconds of the run's clock.</param>
/// <param name="Outcome">Whether the operation was acknowledged, was refused, or has an unknown outcome.</param>
public sealed record RecordedClientOperation(
    int Connection, string Key, OperationKind Kind, string? Value, long InvokedUs, long CompletedUs, OperationOutcome Outcome);
