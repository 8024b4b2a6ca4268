using AkkaKv.Platform;

namespace AkkaKv.Backup.Stores;

/// <summary>An archive in a directory. Only the user may read its files.</summary>
/// <param name="loop">The job's event loop.</param>
/// <param name="path">The archive's directory, which is created with the first file.</param>
/// <param name="syncs">Whether to fsync files; false for an archive that need not survive a power loss.</param>
internal sealed class DirectoryArchiveStore(JobEventLoop loop, string path, bool syncs = true) : IArchiveStore
{
    /// <summary>The name suffix of a file that is still being written.</summary>
    public const string TemporarySuffix = ".tmp";

    private readonly IDisk _disk = loop.Machine.Disk;
    private readonly bool _syncs = syncs;

    public string Location { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));

    /// <summary>A file of the directory without which nothing is written, because its volume is then not mounted; null for none.</summary>
    public string? RequiredFile { get; init; }

    public Task<FolderEntries> ListAsync(string folder, CancellationToken stop) => RunAsync("list", folder, stop, directory =>
    {
        try
        {
            return new FolderEntries(Names(_disk.ListFiles(directory)), Names(_disk.ListDirectories(directory)));
        }
        catch (IOException) when (_disk.FileExists(Location))
        {
            throw new BackupException(BackupFailureKind.Usage, $"{Location} is a file. An archive is a directory or s3://bucket/prefix.");
        }
        catch (DirectoryNotFoundException)
        {
            return new FolderEntries([], []);
        }
    });

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken stop) => RunAsync("write", name, stop, target =>
    {
        var temporary = NameTemporary(target);
        try
        {
            using (var file = Create(temporary))
            {
                file.Write(bytes.Span, offset: 0);
                if (_syncs)
                {
                    file.Sync();
                }
            }

            return TryPublish(temporary, target);
        }
        catch
        {
            DurableFiles.TryDelete(_disk, temporary);
            throw;
        }
    });

    public IArchiveFileUpload BeginUpload(string name, long estimatedBytes) => new LocalFileUpload(this, name, NameTemporary(Path.Combine(Location, name)));

    public Task<IArchiveFileDownload?> OpenAsync(string name, long offset, CancellationToken stop) =>
        RunAsync<IArchiveFileDownload?>("read", name, stop, source =>
    {
        try
        {
            return new LocalFileDownload(
                this, name, _disk.Open(source, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, FileOptions.SequentialScan), offset);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    });

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken stop) => RunAsync("delete files in", "", stop, top =>
    {
        foreach (var files in names.Select(name => Path.Combine(top, name)).Where(file => _disk.DirectoryExists(Path.GetDirectoryName(file)!))
            .GroupBy(Path.GetDirectoryName))
        {
            foreach (var file in files)
            {
                _disk.Delete(file);
            }

            SyncName(files.First());
        }

        return true;
    });

    public Task DeleteFolderAsync(string folder, CancellationToken stop) => RunAsync("delete", folder, stop, directory =>
    {
        if (_disk.DirectoryExists(directory))
        {
            _disk.DeleteDirectory(directory, recursive: true);
        }

        if (_disk.DirectoryExists(Path.GetDirectoryName(directory)!))
        {
            SyncName(directory);
        }

        return true;
    });

    private static string[] Names(string[] paths) => [.. paths.Select(entry => Path.GetFileName(entry)).Order(StringComparer.Ordinal)];

    private string NameTemporary(string target) => $"{target}.{loop.Machine.Random.NextHex(8)}{TemporarySuffix}";

    private IDiskFile Create(string file)
    {
        if (RequiredFile is not null && !_disk.FileExists(Path.Combine(Location, RequiredFile)))
        {
            throw new IOException($"the directory has lost its file {RequiredFile}");
        }

        if (_syncs)
        {
            DurableFiles.CreateDirectory(_disk, Path.GetDirectoryName(file)!);
        }
        else
        {
            _disk.CreateDirectory(Path.GetDirectoryName(file)!);
        }

        return _disk.Open(file, FileMode.Create, FileAccess.Write, permissions: UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private bool TryPublish(string temporary, string target)
    {
        // Publish the file with a hard link, because only that fails atomically if the name already exists. Fall back to a rename on file systems without hard
        // links.
        var isNew = _disk.TryLink(temporary, target);
        if (!isNew && !_disk.FileExists(target))
        {
            _disk.Move(temporary, target);
            isNew = true;
        }

        _disk.Delete(temporary);

        // Fsync the parent directory even if the file already existed, because an earlier attempt may have created the file and then failed at this fsync.
        SyncName(target);
        return isNew;
    }

    private void SyncName(string entry)
    {
        if (_syncs)
        {
            _disk.SyncDirectory(Path.GetDirectoryName(entry)!);
        }
    }

    private async Task<T> RunAsync<T>(string verb, string name, CancellationToken stop, Func<string, T> work)
    {
        stop.ThrowIfCancellationRequested();
        var entry = Path.Combine(Location, name);
        try
        {
            return await loop.OffloadAsync(() => work(entry));
        }
        catch (UnauthorizedAccessException)
        {
            throw new BackupException(BackupFailureKind.Denied, $"Cannot {verb} {entry}: permission denied. Check its owner and permissions.");
        }
        catch (IOException e)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"Cannot {verb} {entry}: {DurableFiles.Reason(e).TrimEnd('.')}.");
        }
    }

    private sealed class LocalFileUpload(DirectoryArchiveStore store, string name, string temporary) : IArchiveFileUpload
    {
        /// <summary>
        /// An upload is fsynced after every this many bytes. That keeps its final fsync short, and keeps it from delaying concurrent fsyncs of the backup's log
        /// files.
        /// </summary>
        private const long SyncEveryBytes = 32 << 20;

        private IDiskFile? _file;
        private long _length;
        private bool _isWhole;

        public bool IsLost { get; private set; }

        public int PartBytes => 1 << 20;

        public long? SentBytes => null;

        public Task WriteAsync(ReadOnlyMemory<byte> part, CancellationToken stop) => store.RunAsync("write", name, stop, _ =>
        {
            Append(part.Span, isLast: false);
            return true;
        });

        public Task CompleteAsync(ReadOnlyMemory<byte> lastPart, CancellationToken stop) => store.RunAsync("write", name, stop, target =>
        {
            if (!_isWhole)
            {
                Append(lastPart.Span, isLast: true);
            }

            _isWhole = true;
            Close();
            IsLost = !store._disk.FileExists(temporary) && !store._disk.FileExists(target);
            return store.TryPublish(temporary, target);
        });

        public Task AbortAsync() => store.RunAsync("delete", name, CancellationToken.None, _ =>
        {
            Close();
            DurableFiles.TryDelete(store._disk, temporary);
            return true;
        });

        private void Close()
        {
            _file?.Dispose();
            _file = null;
        }

        private void Append(ReadOnlySpan<byte> part, bool isLast)
        {
            _file ??= store.Create(temporary);
            _file.Write(part, _length);
            _length += part.Length;
            if (!store._syncs || (!isLast && _length % SyncEveryBytes != 0))
            {
                return;
            }

            try
            {
                _file.Sync();
            }
            catch (IOException)
            {
                // Give up the upload after a failed fsync. Retrying is unsafe, because a later fsync would report success without writing the lost pages.
                IsLost = true;
                throw;
            }
        }
    }

    private sealed class LocalFileDownload(DirectoryArchiveStore store, string name, IDiskFile file, long offset) : IArchiveFileDownload
    {
        public long Length { get; } = file.Length;

        public async Task<int> ReadAsync(Memory<byte> buffer, CancellationToken stop)
        {
            var count = await store.RunAsync("read", name, stop, _ => file.Read(buffer.Span, offset));
            offset += count;
            return count;
        }

        public void Dispose() => file.Dispose();
    }
}
