namespace AkkaKv.Protocol;

/// <summary>
/// Classifies requests by whether a client library can safely resend them after a lost connection. The flags of several requests are combined by OR. A read
/// plus an overwrite is <see cref="Unrepeatable"/>, because the second run would read what the first one wrote.
/// </summary>
[Flags]
public enum RequestRetrySafety
{
    /// <summary>The requests do not access data.</summary>
    None = 0,

    /// <summary>The requests read data.</summary>
    Reads = 1,

    /// <summary>The requests write, and leave the same data when they run twice.</summary>
    Overwrites = 2,

    /// <summary>The requests are not safe to resend: a second run would change the data again, or give the client a misleading reply.</summary>
    Unrepeatable = Reads | Overwrites,
}
