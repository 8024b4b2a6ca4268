using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// The way back from a FLUSHALL or FLUSHDB for a node that takes no snapshots: marks the flush in the append-only file, and keeps that file's parts in a
/// <see cref="FlushedAofDirectory"/>, because the next rewrite deletes them. Used only inside the keyspace actor.
/// </summary>
internal sealed class AofBeforeFlush(IDisk disk, NodeAof aof, DiskQueue queue, ILog log)
{
    /// <summary>For so long after a flush, only one of more keys goes to the disk queue. Some test suites flush a thousand times a second.</summary>
    private const long PauseMs = 1_000;

    private FlushMark? _last;

    /// <summary>Call it before the flush is propagated. A failure is logged and does not stop the flush.</summary>
    public void Keep(FlushMark mark)
    {
        if (!aof.IsComplete || aof.Stream is not { } stream || aof.Directory.Manifest.Increments is not [.., var increment])
        {
            return;
        }

        if (_last is { } last && Math.Abs(mark.UnixMs - last.UnixMs) < PauseMs && mark.Keys <= last.Keys)
        {
            return;
        }

        _last = mark;
        stream.Append(mark);
        queue.Add(() => Link(mark, increment));
    }

    /// <param name="mark">The mark of the flush.</param>
    /// <param name="increment">The last increment at the time of the flush. As long as the manifest has it, the base is older than the flush.</param>
    private void Link(FlushMark mark, AofFileInfo increment)
    {
        var (files, manifest) = (aof.Directory, aof.Directory.Manifest);
        var path = Path.Combine(Path.GetDirectoryName(files.DirectoryPath)!, SnapshotBeforeFlush.Prefix + files.Names.Single);
        var directory = new FlushedAofDirectory(disk, path);
        try
        {
            if (directory.Read() is { } kept && !mark.Replaces(kept.Mark))
            {
                return;
            }

            if (!manifest.Increments.Contains(increment))
            {
                throw new IOException("the append-only file has been rewritten meanwhile");
            }

            directory.Replace(mark, [.. manifest.FilesToLoad.Select(file => files.PathOf(file.Name))]);
            log.Info("The data from before the flush are kept in {0}, which akkakv restore reads. Delete it when it is no longer needed.", path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("The data from before the flush cannot be kept in {0}: {1}", path, e.Message);
        }
    }
}
