using AkkaKv.Network.Tls;

namespace AkkaKv.Network;

/// <summary>
/// Provides a machine's network operations, and is thread-safe. Callbacks run on the network's own threads, never inside the call that started the operation,
/// and must be quick.
/// </summary>
public interface INetwork
{
    /// <summary>How many threads serve accepted sockets.</summary>
    int SocketThreads => 1;

    /// <summary>Whether the calling socket thread still has polled events to deliver to other sockets.</summary>
    bool HasEventsLeft => false;

    /// <summary>
    /// The longest time, in milliseconds, for which a socket thread has currently been busy without polling its sockets. The threads of other shard copies do
    /// not count. It is 0 for a network without such threads.
    /// </summary>
    long GetLongestStallMs(int copy) => 0;

    /// <summary>
    /// Opens an outgoing connection and calls the callback exactly once with the result. The callback then owns the socket, and must dispose of it if it is no
    /// longer wanted.
    /// </summary>
    void Connect(ConnectRequest request, Action<ConnectResult> done);

    /// <summary>Opens a server's listening ports: the non-TLS port, the TLS port, or both.</summary>
    /// <param name="hosts">The addresses to listen on, as <see cref="ListenAddress.ParseAll"/> reads them.</param>
    /// <param name="port">The non-TLS port. With 0, no such port is opened if there is a TLS port; otherwise the system chooses one.</param>
    /// <param name="tlsPort">The port with TLS; 0: none.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="tls">The certificates of the TLS port.</param>
    /// <param name="accepted">Receives each accepted socket, after <see cref="IListener.Start"/>.</param>
    /// <exception cref="PortOpenFailedException">A port cannot be opened; all ports then stay closed.</exception>
    IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted);

    /// <summary>As <see cref="Listen"/>, with the <see cref="Protocol.CopyPorts"/> of one shard copy. All copies of a machine share its sockets.</summary>
    /// <exception cref="PortOpenFailedException">A port cannot be opened.</exception>
    IListener ListenAsCopy(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
        Listen(hosts, port, tlsPort, backlog, tls, accepted);

    /// <summary>Opens a Unix socket.</summary>
    /// <param name="path">The path of the Unix socket's file.</param>
    /// <param name="permissions">The socket file's permissions; none: the default for a new file.</param>
    /// <param name="group">The socket file's group, by name or number; empty: the default for a new file.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="accepted">Receives each accepted socket, after <see cref="IListener.Start"/>.</param>
    /// <exception cref="UnixSocketException">The file cannot be created, or another program listens there.</exception>
    IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted);

    /// <summary>Finds out whether two names or addresses have an address in common.</summary>
    /// <param name="a">The first host name or address.</param>
    /// <param name="b">The second host name or address.</param>
    /// <param name="retryFor">How long to retry a failed DNS lookup before reporting that the hosts are different.</param>
    /// <param name="done">Receives whether the two hosts have an address in common.</param>
    void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done);

    /// <summary>Finds out whether a name or address leads only to this machine. The answer is no if the lookup fails.</summary>
    void IsOwnHost(string host, Action<bool> done);

    /// <summary>
    /// Runs an action once the calling thread has delivered all the socket events that it has fetched, so that one send or fsync serves them all.
    /// Returns false if the caller is not a thread of the network.
    /// </summary>
    bool TryAtEndOfRound(Action action);

    /// <summary>As <see cref="TryAtEndOfRound"/>, but runs the action as one more socket event, which counts for <see cref="HasEventsLeft"/>.</summary>
    bool TryAddEvent(Action action) => TryAtEndOfRound(action);

    /// <summary>
    /// Makes a call that is usually quick but may block, such as a write to a file, and then calls <paramref name="done"/>. If it does block, another
    /// thread takes over the sockets. Only an action of <see cref="TryAtEndOfRound"/> may use this, outside any actor.
    /// </summary>
    void RunBlocking(Action work, Action done)
    {
        work();
        done();
    }

    /// <summary>
    /// Resolves host names in the background, so that <see cref="Connect"/> can reach those hosts even if DNS later stops responding. Does nothing on a network
    /// without DNS.
    /// </summary>
    void PrefetchAddresses(IReadOnlyList<string> hosts)
    {
    }

    /// <summary>Whether a name has an address. Blocks until the name server answers.</summary>
    bool CanResolve(string host);
}
