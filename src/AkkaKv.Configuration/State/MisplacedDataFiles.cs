using AkkaKv.Definitions.Parameters;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration.State;

/// <summary>
/// Finds data files outside the node's own directory: a backup that was put directly into <c>data-dir</c>, where Redis would keep its files, or the files of
/// another node. They are adopted if they cannot be meant for any other node, and otherwise logged.
/// </summary>
internal static class MisplacedDataFiles
{
    private const string TemporarySuffix = ".copying";

    /// <summary>
    /// Looks for data files outside the node's own directory, and either copies them into it or logs them. Call it before the node loads its data, while the
    /// node's directory is locked.
    /// </summary>
    /// <exception cref="NodeStartException">A directory cannot be read, or files that are meant for this node cannot be copied.</exception>
    public static void AdoptOrReport(IDisk disk, NodeSettings settings, ILogger log)
    {
        if (!settings.Has(RoleSet.Data))
        {
            return;
        }

        try
        {
            Search(disk, settings, log);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: cannot look for data files: {e.Message}", e);
        }
    }

    private static void Search(IDisk disk, NodeSettings settings, ILogger log)
    {
        // If CONFIG SET dir and CONFIG REWRITE have chosen another data directory, it must exist. Otherwise a node whose disk is not mounted would start as if
        // it had no data.
        if (settings.Parameters.FirstOrDefault(parameter => parameter.Name == "dir").Value is { } elsewhere)
        {
            if (!disk.DirectoryExists(elsewhere))
            {
                throw new NodeStartException($"akkakv.parameters.dir: there is no directory {elsewhere}");
            }

            return;
        }

        string directory = settings.DataHome;
        IReadOnlyList<string> own = StateFiles.Data(disk, directory, settings);
        IReadOnlyList<string> given = settings.OwnsDataDir ? [] : StateFiles.Data(disk, settings.DataDir, settings);
        string[] others =
        [
            .. NodeDirectoryInfo.All(disk, settings.DataDir, path => StateFiles.Data(disk, path, settings).Count > 0)
                .Select(home => home.Folder)
                .Where(folder => folder != settings.StateFolder),
        ];
        if (given.Count > 0 && own.Count == 0 && others.Length == 0 && settings.Replication.ReplicaOf is null && !settings.Cluster.Enabled)
        {
            // Copy first the files that the node will load (the append-only files if appendonly is on, otherwise the RDB file), so that the next start finds
            // them even if copying is interrupted.
            Copy(disk, settings.DataDir, directory, given.OrderBy(name => name == settings.Get(Setting.DbFileName) == settings.Get(Setting.AppendOnly)));
            NodeLog.DataTaken(log, string.Join(", ", given), settings.DataDir, directory);
            own = given;
        }
        else if (given.Count > 0)
        {
            NodeLog.DataNotLoaded(log, string.Join(", ", given), settings.DataDir, directory);
        }

        if (own.Count == 0 && others.Length > 0)
        {
            NodeLog.DataOfOthers(log, directory, settings.DataDir, string.Join(", ", others));
        }

        if (!settings.Get(Setting.AppendOnly) && own.Any(name => name != settings.Get(Setting.DbFileName)))
        {
            NodeLog.AppendOnlyNotLoaded(log, directory);
        }
    }

    /// <summary>
    /// Copies data files into the node's directory. They are not moved, because the operator may need the originals. Each copy gets its final name only when it
    /// is complete.
    /// </summary>
    private static void Copy(IDisk disk, string from, string to, IEnumerable<string> names)
    {
        try
        {
            foreach (string name in names)
            {
                string source = Path.Combine(from, name);
                string target = Path.Combine(to, name);
                if (disk.FileExists(source))
                {
                    DurableFiles.Copy(disk, source, target + TemporarySuffix);
                    DurableFiles.Replace(disk, target + TemporarySuffix, target);
                    continue;
                }

                if (disk.DirectoryExists(target + TemporarySuffix))
                {
                    disk.DeleteDirectory(target + TemporarySuffix, recursive: true);
                }

                disk.CreateDirectory(target + TemporarySuffix);
                foreach (string file in disk.ListFiles(source))
                {
                    DurableFiles.Copy(disk, file, Path.Combine(target + TemporarySuffix, Path.GetFileName(file)));
                }

                disk.SyncDirectory(target + TemporarySuffix);
                if (disk.DirectoryExists(target))
                {
                    disk.DeleteDirectory(target);
                }

                disk.MoveDirectory(target + TemporarySuffix, target);
                disk.SyncDirectory(to);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException(
                $"akkakv.data-dir: {string.Join(", ", names)} in {from} cannot be copied to {to}, where this node keeps its files: {e.Message}", e);
        }
    }
}
