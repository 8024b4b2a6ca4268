namespace AkkaKv.Proof.Histories;

/// <summary>What a client asked for.</summary>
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

    /// <summary>DEL of a key that is written once.</summary>
    Delete,

    /// <summary>LPOP; the result is the element, null if there was none.</summary>
    Take,
}

/// <summary>How it ended, as far as the client can know.</summary>
public enum Outcome
{
    /// <summary>The server answered that it was done.</summary>
    Acknowledged,

    /// <summary>The server answered that it was not done (READONLY, TRYAGAIN, NOREPLICAS, LOADING, …).</summary>
    Refused,

    /// <summary>No answer, a broken connection, or an error that leaves it open: done or not, now or later.</summary>
    Unknown,
}

/// <summary>One operation of one client, from the moment before it was sent to the moment after its answer was read.</summary>
/// <param name="Connection">A number of the connection that carried it; a new connection has a new number.</param>
/// <param name="Key">The key.</param>
/// <param name="Kind">What was asked for.</param>
/// <param name="Value">What was written or added; for a read and an increment what was answered; null for nothing.</param>
/// <param name="InvokedUs">Microseconds of the run's clock before it was sent.</param>
/// <param name="CompletedUs">Microseconds of the run's clock after its answer, or when the client gave up.</param>
/// <param name="Outcome">How it ended.</param>
public sealed record Operation(int Connection, string Key, OperationKind Kind, string? Value, long InvokedUs, long CompletedUs, Outcome Outcome);
