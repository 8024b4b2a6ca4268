using System.Globalization;
using System.Text;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Files;

/// <summary>
/// The data files of a node as one set, which can be preserved before it is overwritten. A preserved set has the layout of a node's directory, so a server can
/// be started on a copy of it.
/// </summary>
/// <param name="disk">The disk that holds the data files.</param>
/// <param name="nodeDirectory">The node's directory.</param>
/// <param name="rdbPath">The path of the node's RDB file.</param>
/// <param name="appendDirectoryName">The name of the append-only directory (<c>appenddirname</c>).</param>
/// <param name="appendFileName">The common prefix of the append-only file names (<c>appendfilename</c>).</param>
public sealed class DataFiles(IDisk disk, string nodeDirectory, string rdbPath, string appendDirectoryName, string appendFileName)
{
    /// <summary>The name of the node's subdirectory that holds one directory for each preserved set of data files. The product never deletes a set.</summary>
    public const string KeptName = "kept";

    private const string QuorumName = "quorum.json";
    private const string ReasonName = "reason.txt";

    private readonly AofFileNames _names = new(appendFileName);
    private readonly string _appendDirectory = Path.Combine(nodeDirectory, appendDirectoryName);

    private string ManifestPath => Path.Combine(_appendDirectory, _names.Manifest);

    /// <summary>
    /// Preserves the node's data files in a new directory, using hard links if the file system supports them. Returns that directory, or null if the node has
    /// no data files.
    /// </summary>
    /// <param name="reason">Why the data files are preserved; the text is stored with them.</param>
    /// <param name="now">The current time, after which the new directory is named.</param>
    /// <param name="keepsAppending">
    /// Whether commands will still be appended to the last increment file. If so, that file is copied instead of linked, so that the preserved set does not
    /// change.
    /// </param>
    /// <exception cref="IOException">The data files could not be preserved in the new directory. The originals are untouched.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public string? Keep(string reason, DateTimeOffset now, bool keepsAppending)
    {
        var manifest = ReadManifest();
        var appendFiles = AppendFiles();
        string[] singleFiles = [.. new[] { rdbPath, Path.Combine(nodeDirectory, _names.Single) }.Where(disk.FileExists)];
        if (appendFiles.Length == 0 && singleFiles.Length == 0)
        {
            return null;
        }

        var root = Path.Combine(nodeDirectory, KeptName);
        DurableFiles.CreateDirectory(disk, root);

        // Delete the directory left by an interrupted attempt to preserve the data files. That is safe, because it holds only hard links to, or copies of,
        // files that have not been overwritten since.
        var unfinished = Path.Combine(root, "unfinished");
        if (disk.DirectoryExists(unfinished))
        {
            disk.DeleteDirectory(unfinished, recursive: true);
        }

        disk.CreateDirectory(unfinished);
        foreach (var file in singleFiles)
        {
            Link(file, unfinished);
        }

        if (appendFiles.Length > 0)
        {
            KeepAppendFiles(appendFiles, Path.Combine(unfinished, appendDirectoryName), keepsAppending ? LastIncrement(manifest) : null);
        }

        if (!ReadManifest().AsSpan().SequenceEqual(manifest))
        {
            throw new IOException("the append-only file was rewritten meanwhile");
        }

        if (disk.FileExists(Path.Combine(nodeDirectory, QuorumName)))
        {
            DurableFiles.Copy(disk, Path.Combine(nodeDirectory, QuorumName), Path.Combine(unfinished, QuorumName));
        }

        DurableFiles.Write(disk, Path.Combine(unfinished, ReasonName), Encoding.UTF8.GetBytes($"Kept because {reason}.\n"));

        var kept = FindUnusedName(root, now);
        disk.MoveDirectory(unfinished, kept);
        disk.SyncDirectory(root);
        return kept;
    }

    /// <summary>
    /// Preserves the node's data files as <see cref="Keep"/> does, and then deletes the originals. The file quorum.json is not deleted, because it shows that
    /// the shard has used a quorum.
    /// </summary>
    /// <exception cref="IOException">The files could not be moved aside.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public string? MoveAside(string reason, DateTimeOffset now)
    {
        var kept = Keep(reason, now, keepsAppending: false);

        // Delete the RDB file and the older single-file AOF before the AOF manifest, so that a node restarted after an interruption does not fall back on their
        // older data.
        foreach (var path in new[] { rdbPath, Path.Combine(nodeDirectory, _names.Single), ManifestPath }.Where(disk.FileExists))
        {
            disk.Delete(path);
            disk.SyncDirectory(Path.GetDirectoryName(path)!);
        }

        foreach (var path in AppendFiles().Where(path => Path.GetFileName(path).StartsWith(_names.Single, StringComparison.Ordinal)))
        {
            disk.Delete(path);
        }

        return kept;
    }

    private string FindUnusedName(string root, DateTimeOffset now)
    {
        var first = Path.Combine(root, now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture));
        var name = first;
        for (var number = 2; disk.Exists(name); number++)
        {
            name = string.Create(CultureInfo.InvariantCulture, $"{first}-{number}");
        }

        return name;
    }

    private static string? LastIncrement(byte[] manifest) => manifest.Length > 0 && AofManifest.Parse(manifest).Increments is [.., var last] ? last.Name : null;

    private void KeepAppendFiles(string[] files, string directory, string? growing)
    {
        disk.CreateDirectory(directory);
        foreach (var file in files)
        {
            if (Path.GetFileName(file) == growing)
            {
                DurableFiles.Copy(disk, file, Path.Combine(directory, growing));
            }
            else
            {
                Link(file, directory);
            }
        }

        disk.SyncDirectory(directory);
    }

    private void Link(string file, string directory)
    {
        var target = Path.Combine(directory, Path.GetFileName(file));
        var source = disk.ResolveLinks(file);
        if (!disk.TryLink(source, target))
        {
            disk.Copy(source, target);
        }

        DurableFiles.Sync(disk, target);
    }

    private byte[] ReadManifest() => disk.FileExists(ManifestPath) ? disk.ReadAllBytes(ManifestPath) : [];

    private string[] AppendFiles() =>
        disk.DirectoryExists(_appendDirectory) ? [.. disk.ListFiles(_appendDirectory).Where(path => !_names.IsLeftover(Path.GetFileName(path)))] : [];
}
