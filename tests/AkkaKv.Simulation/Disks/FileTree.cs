using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Disks;

/// <summary>A directory of the simulated disk and a name within it. A file with that name need not exist.</summary>
internal readonly record struct DirectoryEntry(DirectoryInode Directory, string Name)
{
    public Inode? Inode => Directory.Entries.GetValueOrDefault(Name);
}

/// <summary>
/// The directory tree of a simulated disk. A change to it becomes durable when its directory is synced, or by chance at a power cut. Each change becomes
/// durable atomically, and never before an earlier change to the same directory.
/// </summary>
internal sealed class FileTree
{
    private readonly DirectoryInode _root = new(0);

    /// <summary>The changes that are not durable yet, oldest first. A null inode removes the name.</summary>
    private readonly List<(DirectoryEntry Entry, Inode? Inode)[]> _journal = [];
    private int _directoriesCreated;

    public Inode? Find(string path) => path.Length == 0 ? null : Find(Split(path));

    /// <exception cref="DirectoryNotFoundException">The path's parent is not a directory.</exception>
    public DirectoryEntry Locate(string path) =>
        Split(path) is [.. var parents, var name] && Find(parents) is DirectoryInode parent
            ? new DirectoryEntry(parent, name)
            : throw DiskErrors.NoDirectory(path);

    /// <summary>Every file and directory with its full path, in sorted order.</summary>
    public IEnumerable<(string Path, Inode Inode)> Walk() => Walk("", _root);

    public IEnumerable<(string Path, FileInode File)> WalkFiles() =>
        Walk().Where(found => found.Inode is FileInode).Select(found => (found.Path, (FileInode)found.Inode));

    public void Link(DirectoryEntry entry, Inode inode) => Change((entry, inode));

    public void Unlink(DirectoryEntry entry) => Change((entry, null));

    public void Rename(DirectoryEntry source, DirectoryEntry target) => Change((source, null), (target, source.Inode));

    /// <summary>Creates a directory and its missing parents. Returns whether any was missing.</summary>
    public bool CreateDirectory(string path)
    {
        var changesBefore = _journal.Count;
        var directory = _root;
        foreach (var name in Split(path))
        {
            var entry = new DirectoryEntry(directory, name);
            if (entry.Inode is null)
            {
                Link(entry, new DirectoryInode(++_directoriesCreated));
            }

            directory = entry.Inode as DirectoryInode ?? throw DiskErrors.Exists(path);
        }

        return _journal.Count > changesBefore;
    }

    public void Sync(DirectoryInode directory) => Commit([directory], static () => false);

    public void SyncAll() => Commit([], static () => true);

    public void Clear()
    {
        _journal.Clear();
        _root.Entries.Clear();
        _root.DurableEntries.Clear();
    }

    public void CutPower(SimulationRandom random)
    {
        var survival = random.Pick(0, 0.2, 0.5, 1);
        Commit([], () => random.Chance(survival));
        _journal.Clear();
        Revert(_root);
        foreach (var file in WalkFiles().Select(found => found.File).Distinct())
        {
            file.CutPower(random);
        }
    }

    private static string[] Split(string path) => Path.GetFullPath(path).Split(Path.DirectorySeparatorChar, StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<(string Path, Inode Inode)> Walk(string path, DirectoryInode directory)
    {
        foreach (var (name, inode) in directory.Entries)
        {
            yield return ($"{path}/{name}", inode);
            if (inode is not DirectoryInode below)
            {
                continue;
            }

            foreach (var found in Walk($"{path}/{name}", below))
            {
                yield return found;
            }
        }
    }

    private static void Revert(DirectoryInode directory)
    {
        directory.Entries.Clear();
        foreach (var (name, inode) in directory.DurableEntries)
        {
            directory.Entries.Add(name, inode);
            if (inode is DirectoryInode below)
            {
                Revert(below);
            }
        }
    }

    private static void Set(SortedDictionary<string, Inode> entries, string name, Inode? inode)
    {
        if (inode is null)
        {
            entries.Remove(name);
        }
        else
        {
            entries[name] = inode;
        }
    }

    private Inode? Find(string[] names)
    {
        Inode? found = _root;
        foreach (var name in names)
        {
            found = (found as DirectoryInode)?.Entries.GetValueOrDefault(name);
        }

        return found;
    }

    private void Change(params (DirectoryEntry Entry, Inode? Inode)[] change)
    {
        foreach (var (entry, inode) in change)
        {
            Set(entry.Directory.Entries, entry.Name, inode);
        }

        _journal.Add(change);
    }

    /// <summary>
    /// Makes pending directory changes durable: all changes to the given directories, the individually chosen changes, and every earlier change that shares a
    /// directory with one of these.
    /// </summary>
    private void Commit(HashSet<DirectoryInode> directories, Func<bool> isChosen)
    {
        var committed = new Stack<(DirectoryEntry Entry, Inode? Inode)[]>();
        for (var index = _journal.Count - 1; index >= 0; index--)
        {
            var change = _journal[index];
            if (!change.Any(edit => directories.Contains(edit.Entry.Directory)) && !isChosen())
            {
                continue;
            }

            directories.UnionWith(change.Select(edit => edit.Entry.Directory));
            committed.Push(change);
            _journal.RemoveAt(index);
        }

        foreach (var (entry, inode) in committed.SelectMany(change => change))
        {
            Set(entry.Directory.DurableEntries, entry.Name, inode);
        }
    }
}
