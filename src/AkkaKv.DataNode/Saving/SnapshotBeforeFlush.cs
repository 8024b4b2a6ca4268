using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Keeps the last RDB file from before a FLUSHALL or FLUSHDB under one more name. It is a hard link, so nothing is copied.
/// </summary>
internal sealed class SnapshotBeforeFlush(MachineServices machine, DiskQueue queue, ILog log)
{
    /// <summary>Begins the name of whatever a node keeps from before a flush.</summary>
    public const string Prefix = "before-flush-";

    /// <summary>
    /// For this long after an RDB file was preserved, a file of less than half its size does not replace it, so that a second flush does not destroy the copy
    /// from the first.
    /// </summary>
    private const long ProtectedMs = 24 * 60 * 60 * 1000;

    private volatile bool _isQueued;
    private long _keptAtMs = machine.Clock.MonotonicMs;

    /// <summary>
    /// Links the RDB file, if there is one, as before-flush-…, unless a much larger file of that name is still protected (<see cref="ProtectedMs"/>).
    /// A failure is logged and does not stop the flush.
    /// </summary>
    public void Keep(string rdbPath)
    {
        if (!_isQueued)
        {
            _isQueued = true;
            queue.Add(() => Link(rdbPath));
        }
    }

    private void Link(string rdbPath)
    {
        _isQueued = false;
        var disk = machine.Disk;
        var path = Path.Combine(Path.GetDirectoryName(rdbPath)!, Prefix + Path.GetFileName(rdbPath));
        var temporary = path + ".new";
        try
        {
            if (!disk.FileExists(rdbPath))
            {
                return;
            }

            var source = disk.ResolveLinks(rdbPath);
            if (2 * disk.GetStatus(source)?.Length < disk.GetStatus(path)?.Length && machine.Clock.MonotonicMs - _keptAtMs < ProtectedMs)
            {
                return;
            }

            disk.Delete(temporary);
            if (!disk.TryLink(source, temporary))
            {
                throw new IOException("the file system has refused a hard link");
            }

            disk.Move(temporary, path, overwrite: true);

            // Delete the temporary file even after renaming it, because a rename does nothing if the old and new names are hard links to the same file.
            disk.Delete(temporary);
            _keptAtMs = machine.Clock.MonotonicMs;
            log.Info("The last snapshot from before the flush is kept as {0}. Delete it when it is no longer needed.", path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("The last snapshot from before the flush cannot be kept as {0}: {1}", path, e.Message);
        }
    }
}
