using AkkaKv.Cluster;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Sent by the monitor of a master to have the sentinel save the monitor's state. Answered with <see cref="StatePersisted"/> once the state is on disk.
/// </summary>
internal sealed record PersistMonitorState(PersistedMasterState State, long Ticket);

/// <summary>Tells a sentinel's master monitor that the state it submitted with the given ticket number, and all earlier states, are safely on disk.</summary>
internal sealed record StatePersisted(long Ticket);

/// <summary>
/// Tells a master's monitor that the sentinel failed to save the monitor's state and will retry. Clients that are waiting for a change to be saved get an
/// error.
/// </summary>
internal sealed record StateNotPersisted(string Problem);

/// <summary>A client's SENTINEL command, passed to the monitor of the master that it concerns. Answered with <see cref="MonitorCommandReply"/>.</summary>
internal sealed record ExecuteSentinelCommand(long Ticket, SentinelArguments Request, int RespVersion);

/// <summary>The encoded reply to a client's SENTINEL command, produced by the monitor of the master that the command concerns.</summary>
internal sealed record MonitorCommandReply(long Ticket, string MasterName, byte[] Reply);

/// <summary>Wraps a master's message about its write lease, so that the sentinel can forward it to that master's monitor.</summary>
/// <param name="Message">The master's message about its lease.</param>
/// <param name="Master">The mailbox of the master that sent the lease message, to which the reply is sent.</param>
internal sealed record LeaseMessageForwarded(LeaseMessage Message, IMailbox Master);

/// <summary>Notifies the sentinel that a client has connected.</summary>
internal sealed record ClientAccepted(ConnectedSocket Socket);

/// <summary>Delivers a client's new requests to the sentinel.</summary>
/// <param name="Connection">The connection of the client that sent the requests.</param>
/// <param name="Requests">The client's requests, in order.</param>
/// <param name="ProtocolError">Redis's error text for invalid input after the requests, which closes the connection; null if there is none.</param>
internal sealed record RequestsArrived(SentinelClientConnection Connection, IReadOnlyList<SentinelArguments> Requests, string? ProtocolError);

/// <summary>Notifies the sentinel that a client has disconnected.</summary>
internal sealed record ClientDisconnected(SentinelClientConnection Connection);

/// <summary>Tells a master's monitor that a reply has arrived on one of its connections to the watched nodes.</summary>
internal sealed record MonitorLinkReply(int Link, SentCommandPurpose Tag, RespValue Value);

/// <summary>Tells the monitor of a master that one of its connections was closed by the peer or the network.</summary>
internal sealed record MonitorLinkClosed(int Link);

/// <summary>Notifies a monitor that its attempt to connect to a node has ended.</summary>
internal sealed record MonitorConnectResult(OpenLink Open, ConnectResult Result);
