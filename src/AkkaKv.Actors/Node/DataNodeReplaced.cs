using Akka.Actor;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>Tells the <see cref="NodeActor"/> that the node has started a data node with another shard assignment.</summary>
internal sealed record DataNodeReplaced(IActorRef Keyspace, NodeSettings Settings);
