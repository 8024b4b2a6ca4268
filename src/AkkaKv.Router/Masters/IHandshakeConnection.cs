using AkkaKv.Protocol;

namespace AkkaKv.Router.Masters;

/// <summary>What a master tells a router that it trusts.</summary>
/// <param name="RunId">The master's run id.</param>
/// <param name="WasDismissed">Whether the master had disconnected this client on purpose.</param>
/// <param name="IsReplica">Whether the node is a replica by now.</param>
/// <param name="LinkId">The connection's name in the records of results; null without a quorum.</param>
/// <param name="CoversUnknownCommands">Whether each command that the master knows by another name only reads, or has a recorded result.</param>
internal readonly record struct MasterTrust(string RunId, bool WasDismissed, bool IsReplica, long? LinkId, bool CoversUnknownCommands);

/// <summary>A connection as its <see cref="MasterHandshake"/> sees it.</summary>
internal interface IHandshakeConnection
{
    /// <summary>The master that is called.</summary>
    MasterAddress Address { get; }

    /// <summary>The client id that the master is to give this connection.</summary>
    long Id { get; }

    /// <summary>
    /// The arguments that describe the client to the master: the client's address, the router's address, and the age of the client's connection in ms. Empty
    /// addresses mean that the connection is the router's own.
    /// </summary>
    string[] Origin { get; }

    /// <summary>Whether clients' requests may use this connection. If not, it has the members' identity, and the limits for clients do not apply.</summary>
    bool CarriesClients { get; }

    /// <summary>Sends a request. The callback is not called if the connection ends first.</summary>
    void Ask(in RequestArguments request, Action<RespValue>? onReply = null, int frames = 1);

    /// <summary>The words with which a channel's first request carries the client's state; none for a channel of the router's own.</summary>
    List<string> DescribeSession();

    /// <summary>Gets the user of the client's restored session, or the error with which the master has refused the channel.</summary>
    void OnSessionOpened(RespValue userOrError);

    void OnIdAnswered(bool isAccepted);

    /// <summary>Says whether the connection will be either trusted or closed, so that its setup may use the commands of a trusted router.</summary>
    void ExpectTrust(bool isExpected);

    void OnTrusted(MasterTrust trust);

    /// <summary>Closes the connection.</summary>
    /// <param name="isProofRejected">Whether the master has another secret.</param>
    void OnFailed(bool isProofRejected);

    /// <summary>Sends the commands that set up the connection's state.</summary>
    void BeginSetup();
}
