using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Staging;

namespace AkkaKv.Backup.Restoring;

/// <summary>The keys of an RDB file.</summary>
internal sealed class RdbShardData(JobEventLoop loop, string path, RestoreOptions options, JobProgress progress) : IShardData
{
    private SourceFile? _file;

    public string Path => path;

    public long Bytes => _file!.Length;

    public async Task OpenAsync(StagingOptions staging, CancellationToken stop) => _file = await SourceFile.OpenAsync(loop, path);

    public async Task<ReplayStreamState> ReplayAsync(SpooledHistory into, SlotSet slots, long[]? keysBySlot, CancellationToken stop)
    {
        var writer = new SelectedKeyWriter(into, new ReplayKeySelection(slots, options.Match), new SwapDbMap([]));
        using var replay = new BaseSnapshotReplay(loop, writer) { KeysBySlot = keysBySlot };
        return await replay.RunAsync(path, _file!.ReadAsync(_file.Length), progress, stop);
    }

    public void Dispose() => _file?.Dispose();
}
