using AkkaKv.Protocol;

namespace AkkaKv.Engine.Host;

/// <summary>What transactions across shards need from the data node. Callbacks run on the engine's thread, never inside the call that requested them.</summary>
public interface IShardPeers
{
    /// <summary>Sends <c>CLIENT ROUTED verb payload</c> to a shard's current master. The reply is null if none arrives; the request may still run.</summary>
    void Call(string shard, string verb, byte[] payload, Action<RespValue?> done);

    /// <summary>Reports whether a majority has confirmed the replication stream up to its present end. The callback must not write to the stream.</summary>
    void WhenConfirmed(Action<bool> done);

    /// <summary>Runs an action after a delay.</summary>
    void Later(long delayMs, Action action);
}
