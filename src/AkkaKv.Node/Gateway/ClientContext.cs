using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.Node.Gateway;

/// <summary>The services that all client connections of a data node share.</summary>
/// <param name="Keyspace">Executes the clients' requests.</param>
/// <param name="Gateway">Counts the connections.</param>
/// <param name="Traffic">Counts the bytes sent and received.</param>
/// <param name="Desk">Answers clients during a long script.</param>
/// <param name="Clock">Measures turns and output limits.</param>
/// <param name="Workers">Announce new connections to the keyspace.</param>
/// <param name="Round">Gathers batches that arrive together.</param>
internal sealed record ClientContext(
    IMailbox Keyspace, IMailbox Gateway, TrafficCounters Traffic, BusyScriptResponder Desk, IClock Clock, IWorkers Workers, RequestRound Round);
