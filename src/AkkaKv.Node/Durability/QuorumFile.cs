using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;

namespace AkkaKv.Node.Durability;

/// <summary>quorum.json, in which a data node keeps its <see cref="QuorumMemory"/> beside its data.</summary>
internal sealed class QuorumFile(IDisk disk, string directory)
{
    private readonly StateFile _file = new(disk, directory, "quorum.json");
    private bool _isUnsynced;

    /// <summary>Where it is.</summary>
    public string FilePath => _file.FilePath;

    /// <summary>Whether there is one.</summary>
    public bool Exists => _file.Exists;

    /// <summary>Reads it; null if there is none, or it says nothing: then the node does not count before a master has readmitted it.</summary>
    public QuorumMemory? Read()
    {
        try
        {
            var memory = _file.Read() is { } bytes ? JsonSerializer.Deserialize(bytes, QuorumJson.Default.QuorumMemory) : null;
            return memory is { Format: QuorumMemory.CurrentFormat, Members: not null, History: not null, Boot: not null } ? memory : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Removes it durably. This needs no free space.</summary>
    /// <exception cref="IOException">It is still there, or may be back after a loss of power.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not remove it.</exception>
    public void Remove() => _file.Delete();

    /// <summary>Replaces it.</summary>
    /// <param name="memory">The new content.</param>
    /// <param name="isDurable">Whether to fsync the file and its directory. All clients wait meanwhile.</param>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write it.</exception>
    public void Write(QuorumMemory memory, bool isDurable)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(memory, QuorumJson.Default.QuorumMemory);
        if (isDurable)
            _file.Write(bytes);
        else
            _file.WriteWithoutSync(bytes);
        _isUnsynced = !isDurable;
    }

    /// <summary>
    /// Fsyncs what the last <see cref="Write"/> did not, while clients go on. Otherwise a loss of power could destroy the file long afterwards, and after an accepted loss the node would
    /// rank below one with older data.
    /// </summary>
    public void SyncInBackground(IWorkers workers)
    {
        if (!_isUnsynced)
            return;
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
            // No acknowledged write depends on it: a file that is missing or damaged claims nothing.
        }
    }
}

/// <summary>Made by the compiler, because the process makes no code at run time.</summary>
[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower, UseStringEnumConverter = true)]
[JsonSerializable(typeof(QuorumMemory))]
internal sealed partial class QuorumJson : JsonSerializerContext;
