using AkkaKv.Definitions.Table;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Statistics;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>The counters of transactions across shards at this node.</summary>
internal sealed class CrossShardStatistics(ServerStatistics statistics)
{
    /// <summary>The requests that this node has committed as their coordinator.</summary>
    public long Requests { get; private set; }

    /// <summary>The rounds that those requests took. One round can have many.</summary>
    public long Rounds { get; private set; }

    /// <summary>How often a request or a round began again.</summary>
    public long Retries { get; set; }

    /// <summary>How often a request or a round waited for a lock here.</summary>
    public long LockWaits { get; set; }

    /// <summary>Counts a round that has committed these requests, and adds its scripts and transactions to a running <see cref="KeyUseSample"/>.</summary>
    public void CountRound(List<BlockedOnShards> requests)
    {
        Rounds++;
        Requests += requests.Count;
        if (statistics.KeyUses is not { } sample)
        {
            return;
        }

        foreach (BlockedOnShards request in requests)
        {
            if (request.Plan.IsTransaction || request.Plan.Row.Has(CommandFlags.RunsScript))
            {
                foreach (ShardKeys keys in request.Plan.Shards.Values)
                {
                    AddKeys(sample, keys.Written);
                    AddKeys(sample, keys.Read);
                }

                sample.EndRequest(!request.Session.IsBackupTool);
            }
        }
    }

    private static void AddKeys(KeyUseSample sample, List<ByteString> keys)
    {
        foreach (ByteString key in keys)
        {
            sample.AddKey(key.Span);
        }
    }
}
