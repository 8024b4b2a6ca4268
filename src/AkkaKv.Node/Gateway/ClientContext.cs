using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.Node.Gateway;

/// <summary>What all client connections of a data node share.</summary>
/// <param name="Keyspace">Executes their requests.</param>
/// <param name="Gateway">Counts the connections.</param>
/// <param name="Traffic">Counts their bytes.</param>
/// <param name="Desk">Serves them during a long script.</param>
/// <param name="Clock">Measures turns and output limits.</param>
/// <param name="Workers">Announce new connections to the keyspace.</param>
/// <param name="Round">Gathers batches that arrive together.</param>
internal sealed record ClientContext(IMailbox Keyspace, IMailbox Gateway, TrafficCounters Traffic, BusyDesk Desk, IClock Clock, IWorkers Workers, RequestRound Round);
