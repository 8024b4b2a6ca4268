using AkkaKv.Cluster;
using AkkaKv.Engine;

namespace AkkaKv.DataNode;

/// <summary>Forwards published pub/sub messages between the nodes of a sharded cluster.</summary>
internal sealed class ClusterPublishForwarder(DataNodeContext context, CommandEngine engine)
{
    /// <summary>The largest message that fits in a frame between nodes, leaving room for the other fields.</summary>
    private const int BytesMax = 7 * 1024 * 1024;

    /// <summary>Forwards a message that a client of this node has published to the other nodes.</summary>
    public void Send(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        if (payload.Length + channel.Length <= BytesMax)
        {
            context.Shell.Announcer.Post(new MessagePublished(channel.ToArray(), payload.ToArray(), context.ShardName, engine.Replication.IsReplica));
        }
        else
        {
            context.Log.Warning("A message of {0} bytes is too large to forward to other shards; their subscribers do not receive it", payload.Length);
        }
    }

    /// <summary>
    /// Delivers a pub/sub message that was published on another node. Clients of a router are subscribed on one node of every shard, so this node gives them
    /// only the messages published in its own shard.
    /// </summary>
    public void Receive(MessagePublished message)
    {
        if (message.ShardName == context.ShardName)
        {
            engine.PubSub.Publish(message.Channel, message.Payload);
        }
        else
        {
            engine.PubSub.PublishFromOtherShard(message.Channel, message.Payload);
        }
    }
}
