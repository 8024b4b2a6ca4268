using AkkaKv.Commands.Parameters;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Durability;
using AkkaKv.Node.Gateway;

namespace AkkaKv.Node.DataNode;

/// <summary>What a data node shares with the node's gateway and with the actor that holds its lease.</summary>
/// <param name="InForce">The settings that CONFIG SET can change, as they are now.</param>
/// <param name="Tls">The certificates of the node's port and links.</param>
/// <param name="Desk">Serves clients while a script runs for long.</param>
/// <param name="Fence">The lease by which it writes as a master; null: it needs none.</param>
internal sealed record DataNodeSetup(ServerSettings InForce, TlsContext Tls, BusyDesk Desk, Fence? Fence);
