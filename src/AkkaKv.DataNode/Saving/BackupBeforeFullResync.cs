using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// Keeps a copy of a node's data before a full resynchronisation from a master that may lack some of that data. Used only inside the keyspace actor.
/// </summary>
internal static class BackupBeforeFullResync
{
    /// <summary>
    /// Preserves the node's data files in a separate directory, with a new snapshot if no append-only file has the data.
    /// </summary>
    /// <param name="disk">The node's disk.</param>
    /// <param name="persistence">The component that saves the node's RDB file and sets its data files aside.</param>
    /// <param name="aof">The node's append-only file.</param>
    /// <param name="reason">Why a copy of the node's data is kept, worded as a clause for the log message.</param>
    /// <param name="done">Called in a later message, with an error text or null.</param>
    public static void Keep(IDisk disk, NodePersistence persistence, NodeAof aof, string reason, Action<string?> done)
    {
        var (queue, path, hadSnapshot) = (persistence.DiskQueue, persistence.File.FilePath, true);
        if (!aof.IsComplete || !aof.TryBeginFlush(() => KeepFiles(null)))
        {
            queue.Add(() => hadSnapshot = disk.FileExists(path));
            persistence.SaveSoon(KeepFiles);
        }

        void KeepFiles(string? problem) => queue.Add(
            () =>
            {
                problem ??= persistence.BackUpFiles(reason);

                // If the node had no RDB file before, delete the one just saved for the safety copy, so that the node does not load it at its next start.
                if (problem is null && !hadSnapshot)
                {
                    disk.Delete(path);
                }
            },
            error => done(problem ?? error?.Message));
    }
}
