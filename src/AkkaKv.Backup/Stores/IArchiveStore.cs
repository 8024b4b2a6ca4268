namespace AkkaKv.Backup.Stores;

/// <summary>
/// The storage for an archive's files. A file appears whole and durable or not at all, and never changes. Names are relative, with "/" between their parts.
/// </summary>
/// <remarks>The storage methods do not retry. A failed call throws a <see cref="BackupException"/>, and the caller may repeat it.</remarks>
internal interface IArchiveStore
{
    /// <summary>The archive's path or URL, for messages.</summary>
    string Location { get; }

    /// <summary>Lists the files and folders directly in a folder; "" is the top. A missing folder is empty.</summary>
    Task<FolderEntries> ListAsync(string folder, CancellationToken stop);

    /// <summary>Creates a file. Returns false if the name is taken.</summary>
    Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken stop);

    /// <summary>Starts uploading a file whose size is known only roughly. No other writer may use the same file name.</summary>
    IArchiveFileUpload BeginUpload(string name, long estimatedBytes);

    /// <summary>Opens a file for reading at an offset. Returns null if the file is missing.</summary>
    Task<IArchiveFileDownload?> OpenAsync(string name, long offset, CancellationToken stop);

    /// <summary>Deletes the named files in any order, and ignores missing ones.</summary>
    Task DeleteAsync(IReadOnlyList<string> names, CancellationToken stop);

    /// <summary>Deletes everything below a folder, in any order.</summary>
    Task DeleteFolderAsync(string folder, CancellationToken stop);
}

/// <summary>The names of the files and subfolders in a folder, without the folder's path, in ordinal order.</summary>
internal sealed record FolderEntries(IReadOnlyList<string> Files, IReadOnlyList<string> Folders);

/// <summary>A multi-part upload of a file to the backup archive. Only one call may be in progress at a time.</summary>
internal interface IArchiveFileUpload
{
    /// <summary>Whether a failure has destroyed parts that were already uploaded, so that retrying the failed call cannot complete the upload.</summary>
    bool IsLost { get; }

    /// <summary>The size that an upload part must have, unless it is the last part.</summary>
    int PartBytes { get; }

    /// <summary>How far into the file sending has got, also within a part; a retry does not lower it. Null if the store is not behind a network link.</summary>
    long? SentBytes { get; }

    Task WriteAsync(ReadOnlyMemory<byte> part, CancellationToken stop);

    Task CompleteAsync(ReadOnlyMemory<byte> lastPart, CancellationToken stop);

    /// <summary>Aborts the upload and deletes its parts if possible. Never throws.</summary>
    Task AbortAsync();
}

/// <summary>A file that is being read.</summary>
internal interface IArchiveFileDownload : IDisposable
{
    /// <summary>The size of the whole file.</summary>
    long Length { get; }

    /// <summary>Reads the file's next bytes and returns their number; 0 at the end of the file.</summary>
    Task<int> ReadAsync(Memory<byte> buffer, CancellationToken stop);
}
