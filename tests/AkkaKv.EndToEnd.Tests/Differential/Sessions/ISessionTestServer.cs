namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>A real or simulated server that test sessions connect to. It also lets real or simulated time pass while its clients wait.</summary>
internal interface ISessionTestServer
{
    ISessionSocket Connect();

    /// <summary>Waits until the condition, which reads from the sockets, holds. False if that takes too long.</summary>
    bool Await(Func<bool> isDone);

    /// <summary>Gives the server time to read what was sent.</summary>
    void Pause();
}

/// <summary>A non-blocking test connection to a server. Sending on a closed connection does nothing.</summary>
internal interface ISessionSocket : IDisposable
{
    void Send(ReadOnlySpan<byte> bytes);

    void ShutDownSending();

    /// <summary>Returns the bytes that have arrived, possibly none. Null when the server has closed the connection and everything is read.</summary>
    byte[]? Receive();
}
