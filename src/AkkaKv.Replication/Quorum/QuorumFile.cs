using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Platform;

namespace AkkaKv.Replication;

/// <summary>quorum.json, in which a data node keeps its <see cref="QuorumFileContent"/> beside its data.</summary>
public sealed class QuorumFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "quorum.json");
    private volatile bool _isUnsynced;

    /// <summary>The path of quorum.json.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Whether quorum.json exists.</summary>
    public bool Exists => _file.Exists;

    /// <summary>
    /// Reads quorum.json. Returns null if it is missing or damaged; the node then does not count towards a majority until a master readmits it.
    /// </summary>
    /// <exception cref="IOException">The file quorum.json may exist, but cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to read the file is denied.</exception>
    public QuorumFileContent? Read()
    {
        try
        {
            var memory = _file.Read() is { } bytes ? JsonSerializer.Deserialize(bytes, QuorumFileJsonContext.Default.QuorumFileContent) : null;
            return memory is { Format: QuorumFileContent.CurrentFormat, Members: not null, History: not null, Boot: not null } ? memory : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Deletes quorum.json durably. This needs no free space.</summary>
    /// <exception cref="IOException">The file quorum.json still exists, or may reappear after a loss of power.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to delete the file is denied.</exception>
    public void Remove() => _file.Delete();

    /// <summary>Replaces the content of quorum.json.</summary>
    /// <param name="memory">The new content of quorum.json.</param>
    /// <param name="isDurable">Whether to fsync the file and its directory.</param>
    /// <exception cref="IOException">The file quorum.json cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to write the file is denied.</exception>
    public void Write(QuorumFileContent memory, bool isDurable)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(memory, QuorumFileJsonContext.Default.QuorumFileContent);
        if (isDurable)
        {
            _file.Write(bytes);
        }
        else
        {
            _file.WriteWithoutSync(bytes);
        }

        _isUnsynced = !isDurable;
    }

    /// <summary>
    /// Fsyncs quorum.json in the background if the last <see cref="Write"/> skipped the fsync. Otherwise a power loss could destroy the file much later, and if
    /// an operator then accepted data loss, this node would rank below one with older data.
    /// </summary>
    public void SyncInBackground(IBackgroundWorkRunner workers)
    {
        if (!_isUnsynced)
        {
            return;
        }

        _isUnsynced = false;
        workers.RunLong("quorum-fsync", TrySync);
    }

    private void TrySync()
    {
        try
        {
            DurableFiles.Sync(disk, FilePath);
            disk.SyncDirectory(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A failed fsync can be ignored, because no acknowledged write depends on it: if quorum.json is missing or damaged, the node is not assumed to have
            // any writes.
        }
    }
}

/// <summary>Source-generated JSON serialisation, because the process cannot generate code at run time.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower, UseStringEnumConverter = true)]
[JsonSerializable(typeof(QuorumFileContent))]
internal sealed partial class QuorumFileJsonContext : JsonSerializerContext;
