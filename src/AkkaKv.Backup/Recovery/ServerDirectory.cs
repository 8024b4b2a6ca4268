using AkkaKv.Backup.Restoring;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Replication;
using AkkaKv.Settings;

namespace AkkaKv.Backup.Recovery;

/// <summary>What a stopped server's directory says about its data. A damaged state file counts as missing, since it may be why it stopped.</summary>
internal sealed class ServerDirectory : IDisposable
{
    /// <summary>A server with an append-only file may save an RDB file as it stops.</summary>
    private const long RdbLeadMaxMs = 60_000;

    private QuorumFileContent? _quorum;

    private ServerDirectory(JobEventLoop loop, string path, ServerFiles files) => (Path, Files, Chain) = (path, files, new AofChain(loop, path));

    /// <summary>The path that the operator has named.</summary>
    public string Path { get; }

    public ServerFiles Files { get; }

    public AofChain Chain { get; }

    public bool HasData => Files.Paths.Count > 0;

    /// <summary>When the data files were last written, as Unix time.</summary>
    public long WrittenAtMs { get; private set; }

    /// <summary>Whether <see cref="ServerFiles.UnusedRdb"/> is so much newer that the append-only file may be a leftover.</summary>
    public bool HasNewerRdb { get; private set; }

    public ClusterRecord Cluster { get; private set; } = ClusterRecord.Blank;

    /// <summary>The shard to which the sentinels had assigned the server; null if that is unknown.</summary>
    public string? Shard { get; private set; }

    /// <summary>The machines of <c>akkakv start</c> as the server knew them; null for another kind of server.</summary>
    public Roster? Roster { get; private set; }

    /// <summary>Where the server knew those machines to be.</summary>
    public AddressBook Addresses { get; private set; } = new();

    public ClusterCatalog? Catalog { get; private set; }

    /// <summary>The epoch of the last master whose writes the log has; null if that is unknown.</summary>
    public long? Epoch => Chain.Position is { } position ? _quorum?.Find(position.History, position.Offset)?.Epoch : null;

    /// <summary>Finds and verifies a server's files.</summary>
    /// <exception cref="BackupException">The path has no such files, or they cannot be read.</exception>
    public static async Task<ServerDirectory> OpenAsync(JobEventLoop loop, string path, CancellationToken stop)
    {
        var files = await SourceFile.AccessAsync(loop, path, () => ServerFiles.Find(loop.Machine.Disk, path))
            ?? throw new BackupException(BackupFailureKind.Usage, $"{path} has no data: it has neither an append-only file nor an RDB file");
        return await OpenAsync(loop, new ServerDirectory(loop, path, files), stop);
    }

    /// <summary>Finds and verifies the files of a machine's further shard copies, and passes each on as soon as it is open.</summary>
    /// <exception cref="BackupException">They cannot be read.</exception>
    public async Task OpenCopiesAsync(JobEventLoop loop, Action<ServerDirectory> opened, CancellationToken stop)
    {
        foreach (var files in await SourceFile.AccessAsync(loop, Path, () => Files.FindCopies(loop.Machine.Disk)))
        {
            var copy = await OpenAsync(loop, new ServerDirectory(loop, files.Directory, files), stop);
            (copy.Roster, copy.Addresses) = (Roster, Addresses);
            opened(copy);
        }
    }

    public void Dispose() => Chain.Dispose();

    private static async Task<ServerDirectory> OpenAsync(JobEventLoop loop, ServerDirectory directory, CancellationToken stop)
    {
        try
        {
            await directory.Chain.OpenAsync(directory.Files.Paths, stop);
            return await SourceFile.AccessAsync(loop, directory.Path, () => directory.ReadState(loop.Machine.Disk, loop.Log));
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    private static T? UnlessDamaged<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private ServerDirectory ReadState(IDisk disk, ILog log)
    {
        var directory = Files.Directory;
        WrittenAtMs = Files.Paths.Select(TimeOf).DefaultIfEmpty().Max();
        HasNewerRdb = Files.UnusedRdb is { } rdb && TimeOf(rdb) > WrittenAtMs + RdbLeadMaxMs;
        if (!disk.DirectoryExists(directory))
        {
            return this;
        }

        Cluster = UnlessDamaged(() => new StateFile(disk, directory, "cluster.json").Read() is { } bytes ? ClusterRecord.Decode(bytes) : null) ?? Cluster;
        Shard = UnlessDamaged(new ShardAssignmentFile(disk, directory).Read)?.Name;
        Roster = UnlessDamaged(new RosterFile(disk, directory).Read)?.Roster;
        Addresses = UnlessDamaged(new AddressBookFile(disk, directory).Read) ?? Addresses;
        Catalog = new CatalogFile(disk, directory, CatalogFile.DataNodeName).Read(log).Catalog;
        _quorum = new QuorumFile(disk, directory).Read();
        return this;

        long TimeOf(string file) => new DateTimeOffset(disk.GetStatus(file)?.LastWriteUtc ?? DateTime.UnixEpoch).ToUnixTimeMilliseconds();
    }
}
