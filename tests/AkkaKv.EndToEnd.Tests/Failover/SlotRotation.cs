using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Moves the given slots in turn to the next shard. A move that a kill has ended is begun again.</summary>
internal sealed class SlotRotation : IDisposable
{
    private readonly CancellationTokenSource _end = new();
    private readonly StartedCluster _cluster;
    private readonly Task _work;
    private volatile Move? _current;

    public SlotRotation(StartedCluster cluster, int[] slots, TimeSpan pause = default)
    {
        _cluster = cluster;
        cluster.ExpectFaults();
        _work = RotateAsync(slots, pause);
    }

    /// <summary>How many moves have succeeded.</summary>
    public int Finished { get; private set; }

    /// <summary>Waits for a move that has begun and is not known to have ended.</summary>
    public Task<Move> AwaitMoveAsync() => Eventually.ResultAsync("a move", () =>
    {
        Assert.False(_work.IsCompleted, _work.Exception?.Message);
        return Task.FromResult(_current);
    });

    /// <summary>Lets the current move succeed, and begins no other.</summary>
    public async Task StopAsync()
    {
        await _end.CancelAsync();
        await _work;
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
    }

    private async Task RotateAsync(int[] slots, TimeSpan pause)
    {
        for (; !_end.IsCancellationRequested; Finished++)
        {
            int slot = slots[Finished % slots.Length];
            await Eventually.TrueAsync($"a move of slot {slot}", () => MoveAsync(slot), TimeSpan.FromSeconds(60));
            await Task.Delay(pause);
        }
    }

    private async Task<bool> MoveAsync(int slot)
    {
        ShardStatus[] shards = (await _cluster.StatusAsync()).Shards;
        int from = Array.FindIndex(shards, shard => shard.Slots.Any(range => range[0] <= slot && slot <= range[1]));
        if (from < 0 || shards.Length < 2)
        {
            // A member that has just restarted does not know all shards yet.
            return false;
        }

        int to = (from + 1) % shards.Length;
        RespValue target = await (await _cluster.MasterAsync(to)).CallAsync(ClusterMember.DataPort, "CLUSTER", "MYID");
        using RespConnection source = await (await _cluster.MasterAsync(from)).ConnectAsync(ClusterMember.DataPort);
        if (await source.CallAsync("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{slot}", $"{slot}", "NODE", target.Text) is { IsError: true } refusal)
        {
            // A learned placement rule may be moving its keys in this slot.
            return refusal.Text.Contains("is moving already", StringComparison.Ordinal) || refusal.Text.Contains("not served", StringComparison.Ordinal)
                ? false
                : throw new InvalidOperationException(refusal.Text);
        }

        _current = new Move(from, to);
        try
        {
            return "success" == await Eventually.ResultAsync("the end of the move", async () =>
            {
                try
                {
                    string state = (await source.CallAsync("CLUSTER", "GETSLOTMIGRATIONS"))[0].Field("state");
                    return state is "success" or "failed" or "cancelled" ? state : null;
                }
                catch (IOException)
                {
                    return "the source was killed";
                }
            });
        }
        finally
        {
            _current = null;
        }
    }

    /// <summary>The shards of a move.</summary>
    public sealed record Move(int Source, int Target);
}
