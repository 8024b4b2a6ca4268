namespace AkkaKv.Commands.Host;

/// <summary>What the owner of a connection does for its session. Called on the thread that runs the engine.</summary>
public interface ISessionHost
{
    /// <summary>
    /// The session's output holds bytes that no request of its own put there (a published message, the end of a wait): send them. May be called many
    /// times before the host gets to it; must not call the engine.
    /// </summary>
    void OutputReady();

    /// <summary>Close the connection once its output is sent. <paramref name="reason"/> is for the log. Must not call the engine before it returns.</summary>
    void Close(string reason);

    /// <summary>Close the connection at once; what is unsent is dropped. As <see cref="Close"/> where a host makes no difference.</summary>
    void Abort(string reason) => Close(reason);

    /// <summary>Whether the client has sent more than what was executed up to now. Only while its session waits.</summary>
    bool HasMoreInput => false;

    /// <summary>Whether the client is known to have hung up. The host may not have called <see cref="Sessions.SessionClosing.HangUp"/> yet, but it will.</summary>
    bool HasHungUp => false;

    /// <summary>The sizes that CLIENT LIST shows, in bytes.</summary>
    ConnectionBuffers Buffers { get; }

    /// <summary>The number by which the system knows the connection's socket; -1: there is none.</summary>
    long SocketNumber => -1;
}

/// <summary>What a connection's buffers hold, in bytes.</summary>
/// <param name="Received">Received and not yet executed, the requests that arrived together with the running one included.</param>
/// <param name="ReceiveFree">Free in the receive buffer.</param>
/// <param name="Unsent">Queued for sending, beyond what the session's output holds.</param>
public readonly record struct ConnectionBuffers(long Received, long ReceiveFree, long Unsent);
