using AkkaKv.Actors.Composition;
using AkkaKv.Persistence.Files;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration.State;

/// <summary>
/// Data that lie where a node does not load them: a backup that was put into <c>data-dir</c> itself, where a Redis would have its files, or the files of another node. They are taken over where
/// nobody else can be meant, and else named.
/// </summary>
internal static class StrayData
{
    private const string Unfinished = ".copying";

    /// <summary>Looks for them, before the node loads its files. Its directory must be held.</summary>
    /// <exception cref="NodeStartException">They are meant for this node, and cannot be copied.</exception>
    public static void Look(NodeSettings settings, ILogger log)
    {
        if (!settings.Has(RoleSet.Data))
            return;
        // CONFIG SET dir, kept by CONFIG REWRITE: a disk that is not mounted must not look like a node without data.
        if (settings.Parameters.FirstOrDefault(parameter => parameter.Name == "dir").Value is { } elsewhere)
        {
            if (!Directory.Exists(elsewhere))
                throw new NodeStartException($"akkakv.parameters.dir: there is no directory {elsewhere}");
            return;
        }

        string directory = settings.StateDirectory;
        IReadOnlyList<string> own = StateFiles.Data(directory, settings);
        IReadOnlyList<string> given = settings.OwnsDataDir ? [] : StateFiles.Data(settings.DataDir, settings);
        string[] others =
        [
            .. NodeHome.All(settings.DataDir, path => StateFiles.Data(path, settings).Count > 0)
                .Select(home => home.Folder)
                .Where(folder => folder != settings.StateFolder),
        ];
        if (given.Count > 0 && own.Count == 0 && others.Length == 0 && settings.Replication.ReplicaOf is null && !settings.Cluster.Enabled)
        {
            // What is loaded comes first: if this is interrupted, the next start finds it there.
            Copy(settings.DataDir, directory, given.OrderBy(name => name == settings.Persistence.FileName == settings.Persistence.AppendOnly));
            NodeLog.DataTaken(log, string.Join(", ", given), settings.DataDir, directory);
            own = given;
        }
        else if (given.Count > 0)
        {
            NodeLog.DataNotLoaded(log, string.Join(", ", given), settings.DataDir, directory);
        }

        if (own.Count == 0 && others.Length > 0)
            NodeLog.DataOfOthers(log, directory, settings.DataDir, string.Join(", ", others));
        if (!settings.Persistence.AppendOnly && own.Any(name => name != settings.Persistence.FileName))
            NodeLog.AppendOnlyNotLoaded(log, directory);
    }

    /// <summary>Copies: who put them there may need them again. What has its name is whole.</summary>
    private static void Copy(string from, string to, IEnumerable<string> names)
    {
        try
        {
            foreach (string name in names)
            {
                string source = Path.Combine(from, name);
                string target = Path.Combine(to, name);
                if (File.Exists(source))
                {
                    DurableFiles.Copy(source, target + Unfinished);
                    DurableFiles.Replace(target + Unfinished, target);
                    continue;
                }

                if (Directory.Exists(target + Unfinished))
                    Directory.Delete(target + Unfinished, recursive: true);
                Directory.CreateDirectory(target + Unfinished);
                foreach (string file in Directory.EnumerateFiles(source))
                    DurableFiles.Copy(file, Path.Combine(target + Unfinished, Path.GetFileName(file)));
                DurableFiles.ForceDirectory(target + Unfinished);
                if (Directory.Exists(target))
                    Directory.Delete(target);
                Directory.Move(target + Unfinished, target);
                DurableFiles.ForceDirectory(to);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: {string.Join(", ", names)} in {from} cannot be copied to {to}, where this node keeps its files: {e.Message}", e);
        }
    }
}
