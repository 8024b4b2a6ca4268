using Akka.Actor;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Node;

/// <summary>Tells the <see cref="NodeActor"/> that the node has started another data node, which may have another shard assignment.</summary>
internal sealed record DataNodeReplaced(IActorRef Keyspace, NodeSettings Settings);
