using System.Globalization;
using System.Text.Json;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>
/// The file in a data node's directory that records which shard the node was assigned to by automatic sharding (<see cref="AutoShardSettings"/>).
/// </summary>
/// <param name="disk">The disk that holds the shard assignment file.</param>
/// <param name="directory">The data node's own directory.</param>
public sealed class ShardAssignmentFile(IDisk disk, string directory)
{
    /// <summary>The name of the shard assignment file.</summary>
    public const string Name = "place.json";

    /// <summary>
    /// The name of the directory to which a node's data files are moved when it loses its shard assignment. An existing directory of that name is renamed with
    /// a number, never deleted.
    /// </summary>
    private const string FormerName = "former";

    private const string BeingPutAsideName = "former.new";

    private const string Format = "1";

    private readonly StateFile _file = new(disk, directory, Name);
    private readonly string _beingPutAside = Path.Combine(directory, BeingPutAsideName);

    /// <summary>Reads the shard assignment; null: there is none.</summary>
    /// <exception cref="FormatException">The file is damaged.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read the shard assignment file.</exception>
    public DeclaredShard? Read()
    {
        if (_file.Read() is not { } bytes)
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(bytes);
            JsonElement root = document.RootElement;
            if (root.GetProperty("format").GetString() != Format)
            {
                throw new FormatException($"{_file.FilePath} was written by another version");
            }

            return new DeclaredShard(
                root.GetProperty("shard").GetString()!, [.. root.GetProperty("nodes").EnumerateArray().Select(node => Parse(node.GetString()!))]);
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException($"{_file.FilePath} is damaged: {StateFile.JoinAgainRemedy}", problem);
        }
    }

    /// <summary>Whether the node was interrupted while moving its old files aside. The remaining data files are then obsolete.</summary>
    public bool IsPuttingAside => disk.DirectoryExists(_beingPutAside);

    /// <summary>Sets or removes the shard assignment. The node's data files are then out of date, and are moved aside.</summary>
    /// <param name="shard">The new shard assignment; null: none.</param>
    /// <param name="persistence">The settings that name the node's data files.</param>
    /// <param name="staysInCluster">Whether the process keeps running in its cluster, and so still uses cluster.json.</param>
    /// <param name="areFilesRedundant">Whether the shard provably has all its copies on other nodes, so that the data files are deleted instead.</param>
    /// <exception cref="IOException">The shard assignment could not be written, or the data files could not be moved.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write the directory.</exception>
    public void Change(DeclaredShard? shard, SettingValues persistence, bool staysInCluster = false, bool areFilesRedundant = false)
    {
        if (_file.Exists || IsPuttingAside)
        {
            PutAside(persistence, staysInCluster, areFilesRedundant && !IsPuttingAside);
        }

        if (shard is not null)
        {
            _file.Write(JsonSerializer.SerializeToUtf8Bytes(new { format = Format, shard = shard.Name, nodes = shard.Nodes.Select(node => node.ToString()) }));
        }
    }

    private void PutAside(SettingValues persistence, bool staysInCluster, bool areFilesRedundant)
    {
        disk.CreateDirectory(_beingPutAside);

        // Move the shard assignment file first. Once it is gone, a later start cannot mistake the remaining data files for data that it should serve.
        if (_file.Exists)
        {
            disk.Move(_file.FilePath, Path.Combine(_beingPutAside, Name));
        }

        disk.SyncDirectory(directory);

        // Move only the data node's own files, because the directory may also hold a sentinel's or the user's. If a sentinel shares cluster.json, which holds
        // the cluster id, that file stays.
        List<string> names = [persistence.Get(Setting.DbFileName), persistence.Get(Setting.AppendDirName), persistence.Get(Setting.AppendFileName),
            "quorum.json", "catalog"];
        if (!staysInCluster && !disk.FileExists(Path.Combine(directory, "sentinel.json")) && !disk.FileExists(Path.Combine(directory, "roster")))
        {
            names.Add("cluster.json");
        }

        foreach (string path in disk.ListFiles(directory).Concat(disk.ListDirectories(directory)))
        {
            // Move every .rdb file, because CONFIG SET dbfilename may have changed the snapshot's name since the node started.
            if (Path.GetFileName(path) is var name && (names.Contains(name) || name.EndsWith(".rdb", StringComparison.Ordinal)))
            {
                disk.MoveDirectory(path, FreePath(Path.Combine(_beingPutAside, name)));
            }
        }

        disk.SyncDirectory(_beingPutAside);

        // The proof does not cover another .rdb file, such as one from before a flush.
        if (areFilesRedundant && disk.ListFiles(_beingPutAside).Select(path => Path.GetFileName(path)).All(name => name == Name || names.Contains(name)))
        {
            // After a loss of power, no data file may be back in its place without the directory that marks it as obsolete.
            disk.SyncDirectory(directory);
            disk.DeleteDirectory(_beingPutAside, recursive: true);
            disk.SyncDirectory(directory);
            return;
        }

        // Do not overwrite data files that were moved aside earlier, because they may be the only copy of their data.
        string former = Path.Combine(directory, FormerName);
        if (disk.DirectoryExists(former))
        {
            disk.MoveDirectory(former, FreePath(former));
        }

        disk.MoveDirectory(_beingPutAside, former);
        disk.SyncDirectory(directory);
    }

    private string FreePath(string wanted)
    {
        string path = wanted;
        for (int number = 1; disk.Exists(path); number++)
        {
            path = string.Create(CultureInfo.InvariantCulture, $"{wanted}.{number}");
        }

        return path;
    }

    private static HostPort Parse(string text) => HostPort.TryParse(text, out HostPort node) ? node : throw new JsonException($"'{text}' is not host:port");
}
