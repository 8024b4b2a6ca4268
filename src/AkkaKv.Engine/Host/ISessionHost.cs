namespace AkkaKv.Engine.Host;

/// <summary>The connection's side of a session: sends its output and closes it. Called on the engine's thread.</summary>
public interface ISessionHost
{
    /// <summary>
    /// Asks the host to send output that the session's own request did not produce, such as a published message or the reply after blocking. May be called many
    /// times before the host sends; must not call the engine.
    /// </summary>
    void OutputReady();

    /// <summary>Whether the session may be blocked until a file operation has ended. The server's own sessions may not.</summary>
    bool CanAwaitDisk => false;

    /// <summary>Makes the next output wait until the writes so far are durable. Returns false if the server may no longer acknowledge them.</summary>
    bool TryAnswerEarlierWrite() => true;

    /// <summary>
    /// Closes the client's connection once its output is sent. <paramref name="reason"/> is for the log. The implementation must not call back into the command
    /// engine before it returns.
    /// </summary>
    void Close(string reason);

    /// <summary>Closes the connection at once and drops unsent output. Defaults to <see cref="Close"/>.</summary>
    void Abort(string reason) => Close(reason);

    /// <summary>Closes a connection that was not admitted. Its output reveals no data, so it is sent without waiting for a quorum.</summary>
    void Refuse() => Close("maxclients is reached");

    /// <summary>Whether the client has sent requests that are not executed yet. Valid only while its session is blocked.</summary>
    bool HasMoreInput => false;

    /// <summary>
    /// Whether the client is known to have disconnected. The host may not have called <see cref="Sessions.ClientSessionCloser.HandleHalfClose"/> yet, but it
    /// will.
    /// </summary>
    bool HasHungUp => false;

    /// <summary>The sizes of the connection's buffers that CLIENT LIST shows, in bytes.</summary>
    ConnectionBufferSizes Buffers { get; }

    /// <summary>The socket's file descriptor; -1 if there is none.</summary>
    long SocketNumber => -1;
}

/// <summary>The sizes of a connection's buffers, in bytes.</summary>
/// <param name="Received">The bytes received and not yet executed, including the requests that arrived together with the running request.</param>
/// <param name="ReceiveFree">The free bytes in the receive buffer.</param>
/// <param name="Unsent">The bytes queued for sending, in addition to the session's output buffer.</param>
public readonly record struct ConnectionBufferSizes(long Received, long ReceiveFree, long Unsent);
