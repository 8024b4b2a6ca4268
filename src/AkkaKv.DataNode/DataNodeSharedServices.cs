using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network.Tls;

namespace AkkaKv.DataNode;

/// <summary>The objects that a data node shares with its gateway and its lease actor.</summary>
/// <param name="InForce">The settings that CONFIG SET can change, as they are now.</param>
/// <param name="Tls">The certificates of the node's port and links.</param>
/// <param name="Desk">Replies to other clients while a long-running script blocks the keyspace.</param>
/// <param name="Fence">The lease that allows the node to write as a master; null if it needs none.</param>
internal sealed record DataNodeSharedServices(ServerSettings InForce, TlsContext Tls, BusyScriptResponder Desk, WriteFence? Fence);
