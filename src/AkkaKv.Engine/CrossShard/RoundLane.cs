using AkkaKv.Engine.CrossShard.Plans;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>The requests of one kind for the same shards, which wait for a round.</summary>
/// <remarks>
/// A lock lasts for several round trips, which would limit the rate of transactions on a hot key. So requests wait while the lane's round runs, and the next
/// round takes all of them. If the round is slow, as when it waits for a lock, the requests that do not conflict with it go ahead.
/// </remarks>
internal sealed class RoundLane(RoundSharing sharing)
{
    /// <summary>How long requests wait for a round that has none of their keys.</summary>
    public const long PatienceMs = 10;

    private const int BatchRequestsMax = 512;
    private const int BatchBytesMax = 1024 * 1024;

    /// <summary>Each round needs a channel to each of its shards.</summary>
    private const int RoundsMax = 16;

    private readonly List<(List<BlockedOnShards> Batch, long SinceMs)> _running = [];

    /// <summary>When all waiting requests were found to conflict with a running round.</summary>
    private long _blockedAtMs = long.MinValue;

    public Queue<BlockedOnShards> Waiting { get; } = new();

    public bool IsIdle => _running.Count == 0 && Waiting.Count == 0;

    /// <summary>Takes the requests for a round, which counts as running until <see cref="Leave"/>. Returns null if none may start now.</summary>
    public List<BlockedOnShards>? TryStart(long nowMs)
    {
        bool gathers = sharing != RoundSharing.None && _running.Count > 0 && nowMs < Math.Max(_running[^1].SinceMs, _blockedAtMs) + PatienceMs;
        if (Waiting.Count == 0 || _running.Count >= RoundsMax || gathers)
        {
            return null;
        }

        List<BlockedOnShards> batch = sharing == RoundSharing.None ? TakeOne() : TakeBatch();
        if (batch.Count == 0)
        {
            _blockedAtMs = nowMs;
            return null;
        }

        _running.Add((batch, nowMs));
        return batch;
    }

    public void Leave(List<BlockedOnShards> batch)
    {
        _running.RemoveAll(round => round.Batch == batch);
        _blockedAtMs = long.MinValue;
    }

    private List<BlockedOnShards> TakeOne()
    {
        while (Waiting.TryDequeue(out BlockedOnShards? wait))
        {
            if (wait.IsCurrent)
            {
                return [wait];
            }
        }

        return [];
    }

    /// <summary>A request that stays behind keeps its keys from those after it, so conflicting requests run in their order.</summary>
    private List<BlockedOnShards> TakeBatch()
    {
        (List<BlockedOnShards> batch, long bytes, var used) = ([], 0, new UsedKeys());
        _running.ForEach(round => round.Batch.ForEach(used.Add));
        BlockedOnShards[] candidates = [.. Waiting.Where(wait => wait.IsCurrent)];
        Waiting.Clear();
        foreach ((int index, BlockedOnShards wait) in candidates.Index())
        {
            if (index >= BatchRequestsMax || bytes >= BatchBytesMax)
            {
                Waiting.Enqueue(wait);
            }
            else if (used.ConflictsWith(wait))
            {
                Waiting.Enqueue(wait);
                used.Add(wait);
            }
            else
            {
                batch.Add(wait);
                bytes += wait.Plan.Bytes;
                if (sharing == RoundSharing.OtherKeys)
                {
                    used.Add(wait);
                }
            }
        }

        return batch;
    }

    private sealed class UsedKeys
    {
        private readonly HashSet<ByteString> _written = [], _read = [];

        public void Add(BlockedOnShards wait)
        {
            foreach (ShardKeys keys in wait.Plan.Shards.Values)
            {
                _written.UnionWith(keys.Written);
                _read.UnionWith(keys.Read);
            }
        }

        public bool ConflictsWith(BlockedOnShards wait) => _written.Count + _read.Count > 0
            && wait.Plan.Shards.Values.Any(keys => _written.Overlaps(keys.Written) || _written.Overlaps(keys.Read) || _read.Overlaps(keys.Written));
    }
}
