using AkkaKv.Cluster.Machines;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Backup.Recovery;

/// <summary>Where a server of AkkaKv, Redis or Valkey has its data.</summary>
/// <param name="Directory">The server's own directory.</param>
/// <param name="Paths">The data files, in the order in which the server loads them; none for a machine without a shard.</param>
internal sealed record ServerFiles(string Directory, IReadOnlyList<string> Paths)
{
    /// <summary>The folder of <c>akkakv start</c> that is its node's <c>data-dir</c>.</summary>
    private const string NodeFolder = "node";

    private const string AofFolder = "appendonlydir";
    private const string RdbName = "dump.rdb";

    private static readonly AofFileNames Names = new("appendonly.aof");

    /// <summary>The RDB file beside an append-only file, which is not used; null if there is none.</summary>
    public string? UnusedRdb { get; private init; }

    /// <summary>Finds the files of the one server that a path names; null if there is none. It blocks, and throws what the disk throws.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="path">A data file, a server's own directory, its <c>data-dir</c>, or the directory of <c>akkakv start</c>.</param>
    /// <exception cref="BackupException">The path has the files of several servers.</exception>
    public static ServerFiles? Find(IDisk disk, string path)
    {
        var nodes = Path.Combine(path, NodeFolder);
        return disk.FileExists(path)
            ? new ServerFiles(path, [path])
            : FindIn(disk, nodes) ?? FindBelow(disk, nodes) ?? FindIn(disk, path) ?? FindBelow(disk, path);
    }

    /// <summary>Finds the files of the further shard copies in a machine's directory. It blocks, and throws what the disk throws.</summary>
    public List<ServerFiles> FindCopies(IDisk disk) => !disk.DirectoryExists(Directory) ? []
        : [.. CopyDirectories.List(disk, Directory).Select(copy => FindIn(disk, CopyDirectories.PathOf(Directory, copy))).OfType<ServerFiles>()];

    private static ServerFiles? FindBelow(IDisk disk, string path)
    {
        List<ServerFiles> found = [.. FoldersOf(disk, path).Select(folder => FindIn(disk, folder)).OfType<ServerFiles>()];
        return found is [var first, var second, ..] ? throw Several(path, first.Directory, second.Directory) : found.FirstOrDefault();
    }

    private static BackupException Several(string path, string first, string second) =>
        new(BackupFailureKind.Usage, $"{path} has the files of several servers, such as {first} and {second}. Name those that you want");

    /// <summary>Only root may read the folder that a file system has at its top.</summary>
    private static IEnumerable<string> FoldersOf(IDisk disk, string path) =>
        (disk.DirectoryExists(path) ? disk.ListDirectories(path) : []).Where(folder => Path.GetFileName(folder) != "lost+found").Order(StringComparer.Ordinal);

    /// <summary>The append-only file goes first, as in a server that has one.</summary>
    private static ServerFiles? FindIn(IDisk disk, string directory)
    {
        if (!disk.DirectoryExists(directory))
        {
            return null;
        }

        var rdb = FindOne(disk, directory, RdbName, ".rdb");
        var manifest = FoldersOf(disk, directory).OrderBy(folder => Path.GetFileName(folder) != AofFolder).Append(directory)
            .Select(folder => FindOne(disk, folder, Names.Manifest, ".manifest")).FirstOrDefault(found => found is not null);
        if (manifest is not null)
        {
            var folder = Path.GetDirectoryName(manifest)!;
            var files = AofManifest.Parse(disk.ReadAllBytes(manifest)).FilesToLoad.Select(file => Path.Combine(folder, file.Name));
            return new ServerFiles(directory, [.. files]) { UnusedRdb = folder == directory ? null : rdb };
        }

        return FindOne(disk, directory, Names.Single, ".aof") is { } single ? new ServerFiles(directory, [single]) { UnusedRdb = rdb }
            : FindAll(disk, directory, ".rdb") is [var first, var second, ..] ? throw Several(directory, first, second)
            : rdb is not null ? new ServerFiles(directory, [rdb])
            : disk.FileExists(Path.Combine(directory, RosterFile.Name)) ? new ServerFiles(directory, [])
            : null;
    }

    /// <summary>The file with the usual name, or else the only one of its kind.</summary>
    private static string? FindOne(IDisk disk, string directory, string usualName, string extension)
    {
        var files = FindAll(disk, directory, extension);
        return files is [var only] ? only : Array.Find(files, file => Path.GetFileName(file) == usualName);
    }

    /// <summary>Unfinished files, kept ones and parts of others do not count.</summary>
    private static string[] FindAll(IDisk disk, string directory, string extension) =>
    [
        .. disk.ListFiles(directory).Order(StringComparer.Ordinal).Where(file => Path.GetFileName(file) is var name
            && name.EndsWith(extension, StringComparison.Ordinal)
            && !name.StartsWith(AofFileNames.TemporaryPrefix, StringComparison.Ordinal) && !name.StartsWith("before-flush-", StringComparison.Ordinal)
            && Path.GetExtension(Path.GetFileNameWithoutExtension(name)) is not (".base" or ".incr")),
    ];
}
