using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.Persistence.Aof;

/// <summary>Where commands are logged while a rewrite of the append-only file writes the new base file.</summary>
public enum AofRewriteKind
{
    /// <summary>Commands executed during the append-only file's rewrite are logged to an increment file that the manifest already lists.</summary>
    Continued,

    /// <summary>
    /// Commands executed during the append-only file's rewrite are logged to a file that the manifest does not list yet, because the files that it lists do not
    /// hold the current data.
    /// </summary>
    Fresh,

    /// <summary>Commands executed during the rewrite are not logged, because <c>appendonly</c> is off.</summary>
    BaseOnly,
}

/// <summary>
/// The directory of an append-only file: its manifest, which is replaced as a whole and durably, and its files. Any thread may call it; one change is made at a
/// time.
/// </summary>
/// <param name="disk">The disk that holds the append-only files.</param>
/// <param name="nodeDirectory">The node's directory.</param>
/// <param name="directoryName">The name of the append-only directory (<c>appenddirname</c>).</param>
/// <param name="fileName">The common prefix of the append-only file names (<c>appendfilename</c>).</param>
public sealed class AofDirectory(IDisk disk, string nodeDirectory, string directoryName, string fileName)
{
    private readonly string _nodeDirectory = Path.GetFullPath(nodeDirectory);
    private readonly Lock _gate = new();
    private volatile AofManifest _manifest = AofManifest.Empty;
    private int _baseCount;

    /// <summary>The id of the directory in which the increment that is in use was opened.</summary>
    private string? _id;

    /// <summary>The full path of the append-only directory.</summary>
    public string DirectoryPath { get; } = Path.Combine(Path.GetFullPath(nodeDirectory), directoryName);

    /// <summary>The naming scheme of the manifest, base and increment files.</summary>
    public AofFileNames Names { get; } = new(fileName);

    /// <summary>The current manifest. Reading it does not wait for a manifest that is being written.</summary>
    public AofManifest Manifest => _manifest;

    /// <summary>
    /// Whether <see cref="BeginIncrement"/> has found that someone has removed or replaced the directory. The files of the manifest are then elsewhere, and
    /// only <see cref="BeginFresh"/> can make new ones.
    /// </summary>
    public bool IsLost { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The manifest's path.</summary>
    public string ManifestPath => PathOf(Names.Manifest);

    /// <summary>The path of a file in the append-only directory.</summary>
    public string PathOf(string name) => Path.Combine(DirectoryPath, name);

    /// <summary>
    /// Reads the manifest, and fsyncs it and its files, which a killed process may have left in the page cache. The single append-only file of a Redis before 7
    /// becomes the base of a new manifest.
    /// </summary>
    /// <exception cref="AofFormatException">The manifest breaks a rule, or names a file that is not there.</exception>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public void Load()
    {
        lock (_gate)
        {
            DurableFiles.SyncExistingDirectory(disk, DirectoryPath);
            _manifest = disk.FileExists(ManifestPath) ? AofManifest.Parse(disk.ReadAllBytes(ManifestPath)) : AofManifest.Empty;
            Upgrade();
            foreach (var file in _manifest.FilesToLoad)
            {
                if (!disk.FileExists(PathOf(file.Name)))
                {
                    throw new AofFormatException($"the manifest names {file.Name}, which is not there");
                }
            }

            SyncFiles();
            Measure();
        }
    }

    /// <summary>
    /// Deletes the obsolete append-only files (type "history" in the manifest), and the unfinished files that an earlier process left behind.
    /// </summary>
    public void RemoveObsoleteFiles()
    {
        lock (_gate)
        {
            RemoveHistory();
            if (!disk.DirectoryExists(DirectoryPath))
            {
                return;
            }

            foreach (var path in disk.ListFiles(DirectoryPath).Where(path => Names.IsLeftover(Path.GetFileName(path))))
            {
                DurableFiles.TryDelete(disk, path);
            }
        }
    }

    /// <summary>Opens the last increment file for appending, or creates one if there is none.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public IAofFile Continue()
    {
        lock (_gate)
        {
            Adopt();
            return _manifest.Increments.Count > 0 ? AofFile.Open(disk, PathOf(_manifest.Increments[^1].Name)) : AddIncrement();
        }
    }

    /// <summary>
    /// Starts the next incremental append-only file after <paramref name="last"/>. On failure, the manifest's last incremental file stays the same. The call
    /// fails if a slow disk has delayed it until a new base file has replaced the caller's files, because the caller's old commands must not follow the new
    /// base file.
    /// </summary>
    /// <param name="last">The increment file that the caller has been appending to.</param>
    /// <exception cref="IOException">The disk is full or broken, or <paramref name="last"/> is no longer the manifest's last increment.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public IAofFile BeginIncrement(AofFileInfo last)
    {
        lock (_gate)
        {
            if (_manifest.Increments is not [.., var current] || current != last)
            {
                throw new IOException("the append-only file was replaced meanwhile");
            }

            IsLost = disk.GetDirectoryId(DirectoryPath) != _id;
            return IsLost ? throw new IOException($"the directory {DirectoryPath} is gone or has been replaced") : AddIncrement();
        }
    }

    /// <summary>
    /// Creates an increment file for the commands that follow a base file which is not written yet. <see cref="Complete"/> adds both files to the manifest.
    /// </summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public IAofFile BeginFresh()
    {
        lock (_gate)
        {
            Adopt();
            return Recreate(PathOf(Names.TemporaryIncrement));
        }
    }

    /// <summary>
    /// Deletes the temporary increment file that <see cref="BeginFresh"/> created, because the base file that it was to follow will not be written.
    /// </summary>
    public void DropFresh() => DurableFiles.TryDelete(disk, PathOf(Names.TemporaryIncrement));

    /// <summary>
    /// Returns the new base file for a rewrite of the append-only file. When the caller commits the file, <see cref="Complete"/> adds it to the manifest.
    /// </summary>
    public RdbFile NextBase(AofRewriteKind kind) => new(
        disk,
        DirectoryPath,
        Names.Base(Manifest.LastBaseSequence + 1),
        $".{Interlocked.Increment(ref _baseCount)}{AofFileNames.UnfinishedBaseSuffix}",
        committed: () => Complete(kind));

    /// <summary>Puts a complete, fsynced base file into the manifest, and deletes the files that it replaces.</summary>
    /// <exception cref="IOException">The disk is full, or broken; the manifest is as it was.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied; the manifest is as it was.</exception>
    private void Complete(AofRewriteKind kind)
    {
        lock (_gate)
        {
            var next = kind switch
            {
                AofRewriteKind.Continued => _manifest.WithBase(Names),
                AofRewriteKind.Fresh => _manifest.WithBaseAndIncrement(Names),
                _ => _manifest.WithBaseOnly(Names),
            };
            try
            {
                if (kind == AofRewriteKind.Fresh)
                {
                    DurableFiles.Replace(disk, PathOf(Names.TemporaryIncrement), PathOf(next.Increments[^1].Name));
                }

                Persist(next);
            }
            catch
            {
                RollBack(next);
                throw;
            }

            RemoveHistory();
        }
    }

    /// <summary>The total size in bytes of the base and increment files, excluding the last increment. Reading it does not use the disk.</summary>
    public long SizeWithoutLast { get; private set; }

    /// <summary>The size in bytes of the base file; 0 if there is none. Reading it does not use the disk.</summary>
    public long BaseSize { get; private set; }

    private void Measure()
    {
        var manifest = Manifest;
        try
        {
            BaseSize = manifest.Base is { } first ? SizeOf(first) : 0;
            SizeWithoutLast = BaseSize + manifest.Increments.SkipLast(1).Sum(SizeOf);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The sizes only schedule rewrites and appear in INFO. They must not fail a change of the manifest that is already durable.
        }

        long SizeOf(AofFileInfo file) => disk.GetStatus(PathOf(file.Name))?.Length ?? 0;
    }

    private AofFile AddIncrement()
    {
        var next = _manifest.WithIncrement(Names);
        var file = Recreate(PathOf(next.Increments[^1].Name));
        try
        {
            Persist(next);
            return file;
        }
        catch
        {
            file.Dispose();
            RollBack(next);
            throw;
        }
    }

    private void Ensure() => DurableFiles.CreateDirectory(disk, DirectoryPath);

    private void Adopt()
    {
        Ensure();
        (_id, IsLost) = (disk.GetDirectoryId(DirectoryPath), false);
    }

    private void SyncFiles()
    {
        if (_manifest.IsEmpty)
        {
            return;
        }

        // Fsync the files that the manifest lists. A node fsyncs its own files before listing them, but files that an operator has copied into the directory
        // may not be on disk yet.
        var last = _manifest.Increments is [.., var increment] ? increment : null;
        DurableFiles.Sync(disk, ManifestPath);
        foreach (var file in _manifest.FilesToLoad.Where(file => file != last))
        {
            DurableFiles.Sync(disk, PathOf(file.Name));
        }

        if (last is null)
        {
            return;
        }

        using var appended = disk.Open(PathOf(last.Name), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        DurableFiles.SyncExisting(appended);
    }

    private void Upgrade()
    {
        var old = Path.Combine(_nodeDirectory, Names.Single);
        if (!disk.FileExists(old))
        {
            return;
        }

        if (_manifest.IsEmpty)
        {
            Ensure();
            Persist(AofManifest.OfSingleFile(Names));
        }

        // Move a pre-7 append-only file into the directory, also if an earlier upgrade was interrupted after it wrote the manifest.
        if (_manifest.Base?.Name == Names.Single && !disk.FileExists(PathOf(Names.Single)))
        {
            disk.Move(old, PathOf(Names.Single));
            disk.SyncDirectory(DirectoryPath);
            disk.SyncDirectory(_nodeDirectory);
        }
    }

    private void Persist(AofManifest next)
    {
        var temporary = PathOf(Names.TemporaryManifest);
        using (var file = AofFile.Create(disk, temporary))
        {
            file.Write(next.ToBytes());
            file.Fsync();
        }

        DurableFiles.Replace(disk, temporary, ManifestPath);
        _manifest = next;
        Measure();
    }

    /// <summary>
    /// Rolls back a failed change of the append-only file's manifest; the new manifest may already be on disk. The previous manifest is restored first, and
    /// only then are the files deleted that it does not list. If restoring fails, a restart would read the new manifest, which is also complete, so its files
    /// are kept until the next change replaces it.
    /// </summary>
    private void RollBack(AofManifest failed)
    {
        try
        {
            if (disk.FileExists(ManifestPath) && disk.ReadAllBytes(ManifestPath).AsSpan().SequenceEqual(failed.ToBytes()))
            {
                RestoreManifest();
            }

            foreach (var file in failed.FilesToLoad.Except(_manifest.FilesToLoad))
            {
                DurableFiles.TryDelete(disk, PathOf(file.Name));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _manifest = _manifest.Abandoning(failed);
        }
    }

    private void RestoreManifest()
    {
        if (_manifest.IsEmpty)
        {
            disk.Delete(ManifestPath);
        }
        else
        {
            Persist(_manifest);
        }
    }

    private void RemoveHistory()
    {
        if (_manifest.History.Count == 0)
        {
            return;
        }

        foreach (var file in _manifest.History)
        {
            DurableFiles.TryDelete(disk, PathOf(file.Name));
        }

        try
        {
            Persist(_manifest.WithoutHistory());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // If the manifest cannot be saved now, it keeps listing the obsolete files until a later cleanup. That is harmless, because they are never loaded.
        }
    }

    /// <summary>Deletes the file and creates a new one. Truncating is not enough, because an earlier writer may still have the old file open.</summary>
    private AofFile Recreate(string path)
    {
        DurableFiles.TryDelete(disk, path);
        return AofFile.Create(disk, path);
    }
}
