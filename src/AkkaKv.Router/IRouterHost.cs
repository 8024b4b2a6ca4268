using AkkaKv.Protocol;

namespace AkkaKv.Router;

/// <summary>The network and timers that a <see cref="RouterLoop"/> needs. No method may call back into the loop before it returns.</summary>
public interface IRouterHost
{
    /// <summary>Connects to a master. The endpoint gets <see cref="RouterEndpoint.OnConnected"/> or <see cref="RouterEndpoint.OnClosed"/>.</summary>
    /// <param name="master">The master's address.</param>
    /// <param name="endpoint">The endpoint that receives the events of the new connection to the master.</param>
    /// <param name="isBusy">Whether the connection will carry the requests of many clients, and so should be served by their thread.</param>
    void Connect(MasterAddress master, RouterEndpoint endpoint, bool isBusy);

    /// <summary>Reports that packets to a master are lost, so that the host can look for another route.</summary>
    void SuspectRoute(MasterAddress master);

    /// <summary>A client id that no other client of any router has.</summary>
    long NextClientId();

    /// <summary>Asks the host to call <see cref="RouterLoop.Tick"/> periodically, until that method returns false.</summary>
    void RequestTicks();

    /// <summary>Asks the host to call <see cref="RouterLoop.Cron"/> periodically, until that method returns false.</summary>
    void RequestCron();

    /// <summary>Runs an action on the loop soon. Any thread may call it, also from inside another loop.</summary>
    void Post(Action work);

    /// <summary>Takes a client's socket away if its CLIENT ROUTED is one of those that the tools send to a machine. Returns whether it has.</summary>
    bool TryTakeOver(IRouterSocket client, in RequestArguments request) => false;

    /// <summary>Logs a warning.</summary>
    void Warn(string message);
}

/// <summary>One connection of a router, to a client or to a master.</summary>
public interface IRouterSocket
{
    /// <summary>The number of output bytes that the operating system has not accepted yet.</summary>
    long UnsentBytes { get; }

    /// <summary>Whether the peer's machine fails to acknowledge what was sent. It costs a system call.</summary>
    bool IsRetransmitting { get; }

    /// <summary>Sends all of <paramref name="bytes"/>. If some must be buffered, <see cref="RouterEndpoint.OnDrained"/> is called once they are sent.</summary>
    void Send(OutputBuffer bytes);

    /// <summary>Resumes receiving after <see cref="RouterEndpoint.WantsInput"/> was false, and offers the unconsumed input again.</summary>
    void ResumeInput();

    /// <summary>Makes the connection carry channels. Its endpoint gets no more input.</summary>
    void CarryChannels();

    /// <summary>Opens a channel for an endpoint, which gets no <see cref="RouterEndpoint.OnConnected"/> for it.</summary>
    IRouterSocket OpenChannel(RouterEndpoint user);

    /// <summary>Sends the connection's last bytes, then closes the connection.</summary>
    void SendAndClose(OutputBuffer bytes);

    /// <summary>Makes <see cref="Close"/> also drop the output that the operating system has accepted.</summary>
    void DiscardOutputOnClose();

    /// <summary>Closes the socket without sending pending output.</summary>
    void Close();
}

/// <summary>
/// The router's handler for the socket events of one connection. Its methods are called between <see cref="RouterLoop.Begin"/> and
/// <see cref="RouterLoop.Flush"/>.
/// </summary>
public abstract class RouterEndpoint
{
    /// <summary>
    /// Whether the endpoint wants more input; read after <see cref="OnInput"/>. If false, nothing is received until <see cref="IRouterSocket.ResumeInput"/>.
    /// </summary>
    public abstract bool WantsInput { get; }

    /// <summary>Called when the connection is established.</summary>
    public abstract void OnConnected(IRouterSocket socket);

    /// <summary>Handles the input in [start, end). Returns the position up to which it is consumed; the rest must be offered again.</summary>
    public abstract int OnInput(byte[] buffer, int start, int end);

    /// <summary>Called when the peer has half-closed the connection and will send no more input.</summary>
    public abstract void OnEndOfInput();

    /// <summary>Called when the connection's buffered output has been sent.</summary>
    public abstract void OnDrained();

    /// <summary>The connection has ended, or could not be made.</summary>
    public abstract void OnClosed();
}
