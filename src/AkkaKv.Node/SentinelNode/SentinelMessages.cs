using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Sentinel;

namespace AkkaKv.Node.SentinelNode;

/// <summary>A monitor's request to save its state; answered with <see cref="StatePersisted"/> once it is durable.</summary>
internal sealed record PersistState(MasterState State, long Ticket);

/// <summary>Reports that the monitor state with the given ticket, and all earlier states, are durable.</summary>
internal sealed record StatePersisted(long Ticket);

/// <summary>Reports that saving a monitor's state failed and will be retried. Clients waiting for their own change get an error.</summary>
internal sealed record StateNotPersisted(string Problem);

/// <summary>A client's command for a monitor; answered with <see cref="CommandAnswered"/>.</summary>
internal sealed record ExecuteCommand(long Ticket, SentinelArguments Request, int RespVersion);

/// <summary>A monitor's reply, encoded for the client.</summary>
internal sealed record CommandAnswered(long Ticket, string MasterName, byte[] Reply);

/// <summary>A master's message about its lease, on its way to the monitor.</summary>
/// <param name="Message">The master's message about its lease.</param>
/// <param name="Master">The master's mailbox, which gets the answer.</param>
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

/// <summary>A reply arrived on the link of a monitor.</summary>
internal sealed record MonitorLinkReply(int Link, SentCommandPurpose Tag, RespValue Value);

/// <summary>A monitor's link was closed by the peer or the network.</summary>
internal sealed record MonitorLinkClosed(int Link);

/// <summary>Notifies a monitor that its attempt to connect to a node has ended.</summary>
internal sealed record MonitorConnectResult(OpenLink Open, ConnectResult Result);
