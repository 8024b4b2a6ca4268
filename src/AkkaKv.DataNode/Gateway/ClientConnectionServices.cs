using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Gateway;

/// <summary>The services that all client connections of a data node share.</summary>
/// <param name="Keyspace">The keyspace's mailbox, which executes the clients' requests.</param>
/// <param name="Gateway">The gateway's mailbox, which counts the client connections.</param>
/// <param name="Traffic">Counts the bytes sent and received.</param>
/// <param name="Desk">Replies to clients while a long-running script blocks the keyspace.</param>
/// <param name="Clock">The clock that times request batches and output buffer limits.</param>
/// <param name="Workers">The worker threads on which the keyspace is notified of new client connections.</param>
/// <param name="Round">Groups request batches that arrive at the same time.</param>
internal sealed record ClientConnectionServices(
    IMailbox Keyspace, IMailbox Gateway, TrafficCounters Traffic, BusyScriptResponder Desk, IClock Clock, IBackgroundWorkRunner Workers,
    RequestBatchGroup Round);
