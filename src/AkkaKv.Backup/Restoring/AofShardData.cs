using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;

namespace AkkaKv.Backup.Restoring;

/// <summary>The keys in a server's opened data files.</summary>
/// <remarks>The log is first executed alone, because its deletions, such as those after a slot move, must not reach another shard's keys.</remarks>
/// <param name="loop">The job's event loop.</param>
/// <param name="chain">The files, which the caller disposes of.</param>
/// <param name="owned">The slots whose keys count, under the placement rules of the server's cluster.</param>
/// <param name="options">The restore's options.</param>
/// <param name="progress">Receives the progress.</param>
internal sealed class AofShardData(JobEventLoop loop, AofChain chain, SlotSet owned, RestoreOptions options, JobProgress progress) : IShardData
{
    private StagedKeys? _keys;
    private ReplayStreamState _state;

    public long Bytes => chain.Bytes;

    public string Path => chain.Path;

    public async Task OpenAsync(StagingOptions staging, CancellationToken stop)
    {
        _keys = new StagedKeys(loop, staging with { Slots = SlotSet.All, ExpiredAtMs = 0, MeasuresIndexes = false });
        progress.Begin("verifying", Bytes);
        using var history = new SpooledHistory(loop, _keys.Options);
        var selection = new ReplayKeySelection(owned, options.Match) { KeepsNames = true };
        _state = await new ShardReplay(loop, chain, history, progress).RunAsync(chain.End, selection, stop);
        await history.FoldAsync(Path, _keys, stop);
    }

    public async Task<ReplayStreamState> ReplayAsync(SpooledHistory into, SlotSet slots, long[]? keysBySlot, CancellationToken stop)
    {
        if (keysBySlot is not null)
        {
            _keys!.Footprint.CopyKeyCounts(keysBySlot);
        }
        else
        {
            await _keys!.WriteAsync(into, slots, new JobProgress(), stop);
            into.Counts = (into.Counts.Keys + _keys.Footprint.Of(slots).Keys, into.Counts.Writes);
        }

        return _state;
    }

    public void Dispose() => _keys?.Dispose();
}
