using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Disks;

/// <summary>
/// The disk of one simulated machine, in memory, with the faults that it can have. It outlives the processes that mount it. It promises only what POSIX does:
/// nothing is durable before its fsync, however old it is, and a file's fsync does not make its name durable.
/// </summary>
internal sealed class SimulatedDisk(SimulationRandom random, Func<DateTimeOffset> now)
{
    private readonly FileTree _tree = new();
    private readonly List<MountedDisk> _mounts = [];
    private int _mountCount;
    private int _cacheLosses;
    private int _operationsBeforeCrash;
    private CrashPoint _crashPoint;
    private Action? _crash;

    /// <summary>Raised when a process calls fsync on a file.</summary>
    public event Action? Syncing;

    /// <summary>Raised when a process has changed or fsynced a file or a directory.</summary>
    public event Action? Changed;

    /// <summary>The machine's boot id, which changes with each <see cref="PowerCut"/>.</summary>
    public string BootId { get; private set; } = NewBootId(random);

    /// <summary>Changes whenever the page cache is lost, by a <see cref="PowerCut"/> or a <see cref="Remount"/>.</summary>
    public string MountId => $"mount-{_cacheLosses}";

    /// <summary>Whether the system lets processes read <see cref="MountId"/>.</summary>
    public bool ShowsMountId { get; set; } = true;

    /// <summary>The most bytes that the files may take; null for no limit. A write that exceeds it stores what fits and fails with ENOSPC.</summary>
    public long? Capacity { get; set; }

    /// <summary>The bytes of all files, including deleted ones that are still open.</summary>
    public long Used => _tree.WalkFiles().Select(found => found.File).Union(OpenFiles.Select(open => open.Inode)).Sum(file => (long)file.Length);

    /// <summary>The probability that a write stores only some of its bytes and fails.</summary>
    public double FailWrites { get; set; }

    /// <summary>
    /// The probability that the fsync of a file or directory fails. A file's unsynced bytes then stay readable, but a later fsync does not make them durable.
    /// </summary>
    public double FailFsyncs { get; set; }

    /// <summary>The probability that a rename fails and changes nothing.</summary>
    public double FailRenames { get; set; }

    /// <summary>Decides for each question about a path (whether it exists, or its length) whether it fails with an I/O error; null if none does.</summary>
    public Func<string, bool>? FailLookups { get; set; }

    /// <summary>The paths and lengths of all files on the disk, in sorted order.</summary>
    public IReadOnlyList<(string Path, long Length)> Files => [.. _tree.WalkFiles().Select(found => (found.Path, (long)found.File.Length))];

    internal IEnumerable<OpenFile> OpenFiles => _mounts.SelectMany(mount => mount.OpenFiles);

    internal DateTime UtcNow => now().UtcDateTime;

    /// <summary>Mounts the simulated disk for a process, and returns the interface through which the process accesses it.</summary>
    public IDisk Mount()
    {
        _mounts.Add(new MountedDisk(this, _tree, ++_mountCount));
        return _mounts[^1];
    }

    /// <summary>
    /// Simulates kill -9 of every process that has mounted the disk: files are closed, locks are released, and the page cache survives. All calls of the old
    /// mounts then throw an <see cref="IOException"/>.
    /// </summary>
    public void Unmount()
    {
        foreach (var mount in _mounts)
        {
            mount.End();
        }

        _mounts.Clear();
        _crash = null;
    }

    /// <summary>Unmounts the disk and restarts the machine. Whatever was not synced is lost wholly, partly or not at all.</summary>
    public void PowerCut()
    {
        Remount();
        BootId = NewBootId(random);
    }

    /// <summary>The volume has failed and is mounted again. It loses what a <see cref="PowerCut"/> loses, but the boot id stays.</summary>
    public void Remount()
    {
        Unmount();
        _tree.CutPower(random);
        _cacheLosses++;
    }

    /// <summary>
    /// Schedules a call to <paramref name="crash"/> during a later disk call. <paramref name="operations"/> counts down the disk calls of the kind
    /// <paramref name="point"/>: 1 means the next one, and 0 crashes at once. The disk call itself still returns normally. <see cref="Unmount"/> cancels the
    /// crash.
    /// </summary>
    public void CrashAfter(int operations, Action crash, CrashPoint point = CrashPoint.AfterCall)
    {
        (_operationsBeforeCrash, _crash, _crashPoint) = (operations, crash, point);
        CrashIfDue();
    }

    /// <summary>
    /// Picks a non-empty file whose path passes the filter, fsyncs it, and flips one of its bits. Returns the path and the byte offset, or null if there is no
    /// such file.
    /// </summary>
    public (string Path, long Offset)? FlipBit(Func<string, bool> filter)
    {
        var files = _tree.WalkFiles().Where(found => found.File.Length > 0 && filter(found.Path)).ToArray();
        if (files.Length == 0)
        {
            return null;
        }

        // Pick the largest file half of the time, because it has most of the bytes. Otherwise pick any file, because the small ones have their own formats.
        var (path, file) = random.Chance(0.5) ? files.MaxBy(found => found.File.Length) : random.Pick(files);
        var offset = (int)random.Between(0, file.Length - 1);
        file.Sync();
        file.FlipBit(offset, (int)random.Between(0, 7));
        return (path, offset);
    }

    /// <summary>
    /// Makes the last bytes of the newest non-empty file that passes the filter read as zeros until the next <see cref="PowerCut"/>. Returns its path, or null
    /// if there is none.
    /// </summary>
    public string? ZeroEnd(Func<string, bool> filter, int lengthMax)
    {
        var files = _tree.WalkFiles().Where(found => found.File.Length > 0 && filter(found.Path)).ToArray();
        if (files.Length == 0)
        {
            return null;
        }

        var (path, file) = files.MaxBy(found => found.File.LastWriteUtc);
        file.Sync();
        file.ZeroCachedEnd((int)random.Between(1, Math.Min(lengthMax, file.Length)));
        return path;
    }

    /// <summary>Removes all files and directories for good.</summary>
    public void Wipe() => _tree.Clear();

    /// <summary>Makes the power cut that follows the worst one: no file keeps a byte that was not fsynced.</summary>
    public void DropUnsynced() => _tree.WalkFiles().ToList().ForEach(found => found.File.DropUnsynced());

    public DiskSnapshot Snapshot() => new(
        [.. _tree.Walk().Where(found => found.Inode is DirectoryInode).Select(found => found.Path)],
        [.. _tree.WalkFiles()
            .Select(found => new DiskSnapshot.DiskSnapshotFile(found.Path, found.File.Bytes.ToArray(), found.File.Permissions, found.File.LastWriteUtc))])
    {
        BirthTimes = _tree.Walk().Where(found => found.Inode is DirectoryInode)
            .ToDictionary(found => found.Path, found => ((DirectoryInode)found.Inode).BirthTime),
    };

    /// <summary>Durably replaces the disk's whole content with a snapshot of the volume, which keeps the directories' birth times.</summary>
    public void Restore(DiskSnapshot snapshot)
    {
        Wipe();
        Restore(snapshot, static _ => true);
        foreach (var (path, time) in snapshot.BirthTimes)
        {
            ((DirectoryInode)_tree.Find(path)!).BirthTime = time;
        }
    }

    /// <summary>
    /// Replaces the files whose paths pass the filter with those of a backup, durably. Those that the backup lacks are deleted. All directories are synced
    /// afterwards.
    /// </summary>
    public void Restore(DiskSnapshot snapshot, Func<string, bool> filter)
    {
        foreach (var (path, _) in Files.Where(file => filter(file.Path)))
        {
            _tree.Unlink(_tree.Locate(path));
        }

        foreach (var directory in snapshot.Directories.Where(filter))
        {
            _tree.CreateDirectory(directory);
        }

        foreach (var saved in snapshot.Files.Where(saved => filter(saved.Path)))
        {
            var file = new FileInode(saved.Permissions, saved.LastWriteUtc);
            file.Write(saved.Bytes, offset: 0);
            file.Sync();
            _tree.CreateDirectory(Path.GetDirectoryName(saved.Path)!);
            _tree.Link(_tree.Locate(saved.Path), file);
        }

        _tree.SyncAll();
    }

    internal void OnSyncing() => Syncing?.Invoke();

    /// <summary>Decides whether a disk call fails. No random number is used for a fault that is switched off.</summary>
    internal bool Fails(double probability) => probability > 0 && random.Chance(probability);

    /// <summary>Draws how many bytes of a failing write are stored.</summary>
    internal int PartOf(int length) => (int)random.Between(0, length - 1);

    internal bool MayCrashAt(CrashPoint point) => _crash is not null && _crashPoint == point;

    internal void CountOperation(CrashPoint point = CrashPoint.AfterCall)
    {
        Changed?.Invoke();
        if (!MayCrashAt(point))
        {
            return;
        }

        _operationsBeforeCrash--;
        CrashIfDue();
    }

    private static string NewBootId(SimulationRandom random) => random.Next().ToString("x16", CultureInfo.InvariantCulture);

    private void CrashIfDue()
    {
        if (_operationsBeforeCrash > 0 || _crash is not { } crash)
        {
            return;
        }

        _crash = null;
        crash();
    }
}
