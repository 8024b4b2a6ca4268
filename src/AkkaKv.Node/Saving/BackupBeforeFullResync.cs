using AkkaKv.Commands.Host;
using AkkaKv.Node.Saving.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Node.Saving;

/// <summary>
/// Keeps a copy of a node's data before a full resynchronisation from a master that may lack some of that data. Used only inside the keyspace actor.
/// </summary>
internal static class BackupBeforeFullResync
{
    /// <summary>
    /// Preserves the node's data files in a separate directory, with a new snapshot if no append-only file has the data. Returns an error text, or null.
    /// </summary>
    /// <param name="disk">The node's disk.</param>
    /// <param name="persistence">The component that saves the node's RDB file and sets its data files aside.</param>
    /// <param name="aof">The node's append-only file.</param>
    /// <param name="reason">Why a copy of the node's data is kept, worded as a clause for the log message.</param>
    public static string? Keep(IDisk disk, NodePersistence persistence, NodeAof aof, string reason)
    {
        if (aof.IsComplete && aof.Flush() is null)
        {
            return persistence.BackUpFiles(reason);
        }

        var path = persistence.File.FilePath;
        var hadSnapshot = disk.FileExists(path);
        if ((persistence.Save(SaveKind.Foreground).Error ?? persistence.BackUpFiles(reason)) is { } problem)
        {
            return problem;
        }

        try
        {
            // If the node had no RDB file before, delete the one just saved for the safety copy, so that the node does not load it at its next start.
            if (!hadSnapshot)
            {
                disk.Delete(path);
            }

            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
