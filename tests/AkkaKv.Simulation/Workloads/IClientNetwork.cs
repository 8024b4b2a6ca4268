namespace AkkaKv.Simulation.Workloads;

/// <summary>The network as a simulated client sees it. Callbacks are never called from inside a call.</summary>
internal interface IClientNetwork
{
    /// <summary>Begins to connect. Bytes that are sent meanwhile leave when the connection is made.</summary>
    /// <param name="host">The server's address.</param>
    /// <param name="port">The server's port.</param>
    /// <param name="received">Gets the bytes that arrive, split anywhere.</param>
    /// <param name="closed">
    /// Called once if the connection fails or the server ends it. Its argument is false if it was never made, so that the server got nothing.
    /// </param>
    IClientSocket Connect(string host, int port, Action<byte[]> received, Action<bool> closed);
}

/// <summary>A simulated client's connection to a server.</summary>
internal interface IClientSocket
{
    /// <summary>Whether the connection was broken, and not closed by the server.</summary>
    bool IsReset { get; }

    void Send(ReadOnlySpan<byte> bytes);

    /// <summary>Closes the connection; no callback follows. What was sent may still arrive at the server, much later.</summary>
    void Close();
}
