using AkkaKv.Persistence.Aof;

namespace AkkaKv.Backup.Restoring;

/// <summary>The opened directories of one flush, among the paths that a restore was given.</summary>
internal sealed class FlushedDirectories : IDisposable
{
    /// <summary>How far apart the shards may see one flush. It is short: --slots overcomes a wrong refusal, but nobody notices a mixture.</summary>
    private const long FlushSpreadMaxMs = 1_000;

    private readonly List<AofChain> _chains = [];

    public static async Task<FlushedDirectories> OpenAsync(JobEventLoop loop, IReadOnlyList<string> paths, CancellationToken stop)
    {
        var flushes = new FlushedDirectories();
        try
        {
            foreach (var path in paths)
            {
                if (await SourceFile.AccessAsync(loop, path, () => new FlushedAofDirectory(loop.Machine.Disk, path).Exists))
                {
                    flushes._chains.Add(new AofChain(loop, path));
                    await flushes._chains[^1].OpenFlushedAsync(stop);
                    flushes.RequireOneFlush();
                }
            }

            return flushes;
        }
        catch
        {
            flushes.Dispose();
            throw;
        }
    }

    /// <summary>The files at a path; null if it is not the directory of a flush.</summary>
    public AofChain? Find(string path) => _chains.Find(chain => chain.Path == path);

    public void Dispose() => _chains.ForEach(chain => chain.Dispose());

    /// <summary>Each node decides alone whether a flush replaces what it has kept, so one shard may still have the files of an earlier flush.</summary>
    private void RequireOneFlush()
    {
        if (_chains.OrderBy(chain => chain.FlushedAtMs).ToList() is [var oldest, .., var newest]
            && newest.FlushedAtMs - oldest.FlushedAtMs is > FlushSpreadMaxMs and var spreadMs)
        {
            throw new BackupException(BackupFailureKind.Usage, $"{oldest.Path} is from a flush {spreadMs / 1000} s before that of {newest.Path}, "
                + "by their machines' clocks. Restore each that you want by itself, with its shard's --slots");
        }
    }
}
