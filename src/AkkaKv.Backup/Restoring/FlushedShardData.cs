using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;

namespace AkkaKv.Backup.Restoring;

/// <summary>The keys that a node had before a flush, from the append-only files that it has kept.</summary>
/// <remarks>The log is first executed alone, because its deletions, such as those after a slot move, must not reach another shard's keys.</remarks>
internal sealed class FlushedShardData(JobEventLoop loop, string path, StagingOptions staging, RestoreOptions options, JobProgress progress) : IShardData
{
    private readonly StagedKeys _keys = new(loop, staging with { Slots = SlotSet.All, ExpiredAtMs = 0, MeasuresIndexes = false });
    private ReplayStreamState _state;

    public long Bytes { get; private set; }

    public string Path => path;

    /// <inheritdoc cref="FlushedAofChain.FlushedAtMs"/>
    public long FlushedAtMs { get; private set; }

    public async Task OpenAsync(CancellationToken stop)
    {
        using var chain = new FlushedAofChain(loop, path);
        await chain.OpenAsync(stop);
        (Bytes, FlushedAtMs) = (chain.Bytes, chain.FlushedAtMs);
        progress.Begin("verifying", Bytes);
        using var history = new SpooledHistory(loop, _keys.Options);
        _state = await new ShardReplay(loop, chain, history, progress).RunAsync(chain.End, new ReplayKeySelection(SlotSet.All, options.Match), stop);
        await history.FoldAsync(path, _keys, stop);
    }

    public async Task<ReplayStreamState> ReplayAsync(SpooledHistory into, SlotSet slots, long[]? keysBySlot, CancellationToken stop)
    {
        if (keysBySlot is not null)
        {
            _keys.Footprint.CopyKeyCounts(keysBySlot);
        }
        else
        {
            await _keys.WriteAsync(into, slots, new JobProgress(), stop);
            into.Counts = (into.Counts.Keys + _keys.Footprint.Of(slots).Keys, into.Counts.Writes);
        }

        return _state;
    }

    public void Dispose() => _keys.Dispose();
}
