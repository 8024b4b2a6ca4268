using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>Gives each server its own state files in a directory that several may use for their data files (<c>own-data-dir</c>), as Redis allows.</summary>
/// <remarks>
/// The first server keeps its state in the directory itself, where earlier releases look for it; each further one gets a subdirectory. Both record their
/// owner's <see cref="ServerIdentity"/>. State belongs with the data files, because an address can pass from one server to another.
/// </remarks>
internal sealed class SharedDataDirectory(IDisk disk, NodeSettings settings)
{
    /// <summary>The name of the lock file in a directory that may also contain other files.</summary>
    public const string LockName = ".akkakv-lock";

    private const string OwnerName = ".akkakv-owner";
    private const string FolderPrefix = "akkakv-server-";
    private const string PasswordMarkName = "password.mark";
    private const string Top = "";

    private static readonly string[] ClusterFileNames = ["quorum.json", "cluster.json", "sentinel.json", ShardAssignmentFile.Name];

    /// <summary>Whether an earlier release saved settings here, and no server could be shown to own them.</summary>
    public bool HasUnownedSettings => OwnerOf(Top) is null && disk.FileExists(SettingsOf(Top).FilePath);

    /// <summary>The file with the settings of a server that had this address and other data files; null if there is none.</summary>
    public string? PredecessorSettings => Predecessor is { } folder ? SettingsOf(folder).FilePath : null;

    /// <summary>Whether a process of an earlier release runs here. It does not say which files it writes.</summary>
    public bool IsUsedByEarlierRelease => settings.StateFolder != Top && OwnerOf(Top) is null && IsInUse(Top);

    /// <summary>Whether another running server has an RDB file of the same name.</summary>
    public bool IsDumpShared =>
        Homes().Exists(home => home.Folder != settings.StateFolder && home.Owner.Dump == settings.Identity.Dump && IsInUse(home.Folder));

    /// <summary>Whether the chosen folder has settings that were saved under another identity, whose server may be about to start too.</summary>
    public bool TakesOverSettings => OwnerOf(settings.StateFolder) is { } owner && owner != settings.Identity
        && disk.FileExists(new ConfigRewriteFile(disk, settings.StateDirectory).FilePath);

    private string? Predecessor => Homes().Find(home => home.Folder != settings.StateFolder && home.Owner.Address == settings.Identity.Address
        && disk.FileExists(SettingsOf(home.Folder).FilePath) && !IsInUse(home.Folder)).Folder;

    /// <summary>Chooses the folder of the server's state, without changing anything on the disk. An empty name means the directory itself.</summary>
    public string ChooseFolder()
    {
        try
        {
            return disk.DirectoryExists(settings.DataDir) ? Choose() : Top;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Claim meets the same error, and stops the start.
            return Top;
        }
    }

    /// <summary>Records this server as the owner of its folder. Returns false if the configuration must be loaded again.</summary>
    public bool Claim()
    {
        if (Choose() != settings.StateFolder)
        {
            return false;
        }

        ServerIdentity? before = OwnerOf(settings.StateFolder);
        string? source = before is null && settings.StateFolder != Top ? Predecessor ?? (HasUnownedSettings ? Top : null) : null;
        if (source is not null)
        {
            CopyDoubtfulSettings(source);
        }

        if (before != settings.Identity)
        {
            WriteOwner();
        }

        return source is null;
    }

    private void WriteOwner()
    {
        var (address, dump, appendOnlyFile) = settings.Identity;
        try
        {
            OwnerFile(settings.StateFolder).Write(Encoding.UTF8.GetBytes($"{address}\n{dump}\n{appendOnlyFile}\n"));
        }
        catch (IOException) when (settings.StateFolder == Top)
        {
            // A server must start on a full disk. Until its next start the directory is judged like one of an earlier release.
        }
    }

    private string Choose()
    {
        var (homes, own) = (Homes(), settings.Identity);
        if (homes.Find(home => home.Owner == own).Folder is { } known)
        {
            return known;
        }

        var sameFiles = homes.FindAll(home => home.Owner with { Address = own.Address } == own);
        if (sameFiles is [var moved] && !IsInUse(moved.Folder))
        {
            return moved.Folder;
        }

        if (homes.FindAll(home => home.Owner.Address == own.Address) is [var renamed] && !IsInUse(renamed.Folder)
            && (HasOwnVotes(renamed.Folder) || !HasOtherDataThan(renamed.Owner)))
        {
            return renamed.Folder;
        }

        if (OwnerOf(Top) is null && MayClaimTop(hasNeighbours: homes.Count > 0))
        {
            return Top;
        }

        return Enumerable.Range(1, homes.Count + 1).Select(number => $"{FolderPrefix}{settings.Gateway.ReachablePort}{(number > 1 ? $"-{number}" : "")}")
            .First(folder => !homes.Exists(home => home.Folder == folder));
    }

    private bool MayClaimTop(bool hasNeighbours) => HasOwnVotes(Top) || (!IsInUse(Top) && !(HasUnownedSettings && (hasNeighbours || HasOtherDump())));

    /// <summary>A cluster's member must never start without its votes and epochs, and no two members can have shared them.</summary>
    private bool HasOwnVotes(string folder) => (settings.Cluster.Enabled || settings.Has(RoleSet.Sentinel))
        && ClusterFileNames.Any(name => disk.FileExists(Path.Combine(settings.DataDir, folder, name)));

    /// <summary>Whether a data file exists that only one of the two servers uses.</summary>
    private bool HasOtherDataThan(ServerIdentity other)
    {
        ServerIdentity own = settings.Identity;
        return (own.Dump != other.Dump && (HasDump(own) || HasDump(other)))
            || (own.AppendOnlyFile != other.AppendOnlyFile && (settings.Get(Setting.AppendOnly) || HasManifest(own) || HasManifest(other)));
    }

    private bool HasDump(ServerIdentity server) => disk.FileExists(Path.Combine(settings.DataDir, server.Dump));

    private bool HasManifest(ServerIdentity server) => disk.ListDirectories(settings.DataDir).Any(path => $"{Path.GetFileName(path)}-" is var prefix
        && server.AppendOnlyFile.StartsWith(prefix, StringComparison.Ordinal)
        && disk.FileExists(Path.Combine(path, $"{server.AppendOnlyFile[prefix.Length..]}.manifest")));

    private bool HasOtherDump()
    {
        string?[] own = [settings.Identity.Dump, .. ReadSettings(Top).Select(entry => entry.Text)];
        return disk.ListFiles(settings.DataDir).Select(path => Path.GetFileName(path)).Any(name => name.EndsWith(".rdb", StringComparison.Ordinal)
            && !own.Contains(name) && !name.StartsWith("before-flush-", StringComparison.Ordinal) && !name.StartsWith("temp-", StringComparison.Ordinal));
    }

    /// <summary>
    /// Copies settings that may be this server's or a neighbour's, because dropping a saved password would open a server to everyone. Entries that would
    /// cost keys are dropped: those that turn a configured master into a replica, or make it evict more.
    /// </summary>
    private void CopyDoubtfulSettings(string folder)
    {
        var harmless = ReadSettings(folder)
            .Where(entry => entry.Path != "akkakv.replication.replicaof" || settings.Replication.ReplicaOf is not null)
            .Where(entry => entry.Path != Setting.MaxMemoryPolicy.Path || entry.Text == "noeviction")
            .Where(entry => entry.Path != Setting.MaxMemory.Path || !EvictsMoreWith(entry.Text));
        SettingsOf(settings.StateFolder).Write([.. harmless]);
        if (new StateFile(disk, Path.Combine(settings.DataDir, folder), PasswordMarkName).Read() is { } mark)
        {
            new StateFile(disk, settings.StateDirectory, PasswordMarkName).Write(mark);
        }
    }

    private bool EvictsMoreWith(string? limit) => settings.Get(Setting.MaxMemoryPolicy) != EvictionPolicy.NoEviction
        && !(long.TryParse(limit, out long bytes) && (bytes == 0 || (settings.Get(Setting.MaxMemory) is > 0 and var own && bytes >= own)));

    private ConfigRewriteFile SettingsOf(string folder) => new(disk, Path.Combine(settings.DataDir, folder));

    private IReadOnlyList<ConfigRewriteEntry> ReadSettings(string folder)
    {
        try
        {
            return SettingsOf(folder).Read();
        }
        catch (FormatException e)
        {
            throw new IOException($"{SettingsOf(folder).FilePath} {e.Message}", e);
        }
    }

    private List<(string Folder, ServerIdentity Owner)> Homes() =>
    [
        .. from folder in disk.ListDirectories(settings.DataDir).Select(path => Path.GetFileName(path)).Append(Top).Order(StringComparer.Ordinal)
           where folder == Top || folder.StartsWith(FolderPrefix, StringComparison.Ordinal)
           let owner = OwnerOf(folder)
           where owner is not null
           select (folder, owner),
    ];

    private StateFile OwnerFile(string folder) => new(disk, Path.Combine(settings.DataDir, folder), OwnerName);

    private ServerIdentity? OwnerOf(string folder) =>
        Encoding.UTF8.GetString(OwnerFile(folder).Read() ?? []).Split('\n') is [var address, var dump, var appendOnlyFile, ..]
            ? new ServerIdentity(address, dump, appendOnlyFile)
            : null;

    private bool IsInUse(string folder) => StateDirectory.IsInUse(disk, Path.Combine(settings.DataDir, folder), LockName);
}
