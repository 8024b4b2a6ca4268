using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>The directory of a node's persistent state, locked by one process at a time.</summary>
internal sealed class StateDirectory : IDisposable
{
    private const string LockName = "lock";

    /// <summary>
    /// The name of the file that is locked while an unnamed process chooses its directory, so that two processes that start together choose different
    /// directories.
    /// </summary>
    private const string SelectionLockName = ".choosing";

    /// <summary>How long to wait for a lock: another process may hold it briefly just to check whether the directory is in use.</summary>
    private static readonly TimeSpan LockWaitMax = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan SelectionLockWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a starting node waits before it takes over a data directory last used by a process on another port, because that process may be about to start
    /// too.
    /// </summary>
    private static readonly TimeSpan PreviousOwnerWaitMax = TimeSpan.FromSeconds(1);

    private readonly IDiskFile? _lock;
    private IDiskFile? _clusterFileLock;
    private IDiskFile? _appendLock;

    private StateDirectory(IDiskFile? held) => _lock = held;

    /// <inheritdoc cref="SharedDataDirectory.IsDumpShared"/>
    public bool IsDumpShared { get; private set; }

    /// <inheritdoc cref="SharedDataDirectory.HasUnownedSettings"/>
    public bool HasUnownedSettings { get; private set; }

    /// <inheritdoc cref="SharedDataDirectory.PredecessorSettings"/>
    public string? PredecessorSettings { get; private set; }

    /// <summary>
    /// Creates the node's state directory if it is missing, checks that it is writable, fsyncs its contents, and locks it until the result is disposed. Returns
    /// null if the node should now use a different directory. The caller must then reload the configuration, because part of it is stored in the state
    /// directory.
    /// </summary>
    /// <exception cref="NodeStartException">The directory cannot be created or written, or another process has locked it.</exception>
    public static StateDirectory? Open(MachineServices machine, NodeSettings settings)
    {
        if (OpenAlone(machine, settings) is not { } opened)
        {
            return null;
        }

        if ((settings.Membership?.Path ?? settings.AwaitedCluster?.File) is not { } clusterFile)
        {
            return opened;
        }

        try
        {
            opened._clusterFileLock = Lock(machine, $"{clusterFile}.lock", LockWaitMax);
            DurableFiles.SyncExistingDirectory(machine.Disk, Path.GetDirectoryName(Path.GetFullPath(clusterFile))!);
            return opened;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            opened.Dispose();
            throw new NodeStartException(e is IOException held && IsHeld(held)
                ? $"akkakv.cluster.config-file: {clusterFile} is in use by another node: give each its own file (cluster-config-file), or its own directory"
                : $"akkakv.cluster.config-file: {clusterFile} cannot be written: {e.Message}");
        }
    }

    /// <summary>The error message for a state directory that this user may not use.</summary>
    public static string DescribeDenial(IDisk disk, NodeSettings settings) =>
        $"akkakv.data-dir: {settings.StateDirectory} cannot be written: {DirectoryOwnerLookup.ExplainDenial(disk, settings.StateDirectory)}";

    private static StateDirectory? OpenAlone(MachineServices machine, NodeSettings settings)
    {
        try
        {
            DurableFiles.CreateDirectory(machine.Disk, settings.DataDir);
            if (settings.OwnsDataDir)
            {
                return OpenShared(machine, settings);
            }

            if (settings.IsNamed)
            {
                return Synced(machine.Disk, settings, Take(machine, settings.StateDirectory));
            }

            if (StateDirectoryChoice.Of(machine.Disk, settings).HasOtherPort(settings))
            {
                Pause(machine, PreviousOwnerWaitMax);
            }

            using IDiskFile choosing = Lock(machine, Path.Combine(settings.DataDir, SelectionLockName), SelectionLockWaitMax);
            if (StateDirectoryChoice.Of(machine.Disk, settings).Folder != settings.StateFolder)
            {
                return null;
            }

            IDiskFile held = Take(machine, settings.StateDirectory);
            NodeDirectoryInfo.RecordAddress(machine.Disk, settings.StateDirectory, settings.Name);
            return Synced(machine.Disk, settings, held);
        }
        catch (UnauthorizedAccessException)
        {
            throw new NodeStartException(DescribeDenial(machine.Disk, settings));
        }
        catch (IOException e) when (IsHeld(e))
        {
            throw new NodeStartException($"akkakv.data-dir: {settings.StateDirectory} is in use by another process");
        }
        catch (IOException e)
        {
            throw new NodeStartException($"akkakv.data-dir: {settings.StateDirectory} cannot be written: {e.Message}", e);
        }
    }

    /// <summary>
    /// Fsyncs the state directory. The previous process may have ended between a rename and its fsync, and this process must not act on a file that a power
    /// loss could revert.
    /// </summary>
    private static StateDirectory Synced(IDisk disk, NodeSettings settings, IDiskFile? held)
    {
        try
        {
            DurableFiles.SyncExistingDirectory(disk, settings.StateDirectory);
            return new StateDirectory(held);
        }
        catch
        {
            held?.Dispose();
            throw;
        }
    }

    /// <summary>Whether a process holds the lock on the given state directory.</summary>
    public static bool IsInUse(IDisk disk, string path, string lockName = LockName)
    {
        try
        {
            disk.Open(Path.Combine(path, lockName), FileMode.Open, FileAccess.Read, FileShare.Read).Dispose();
            return false;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _clusterFileLock?.Dispose();
        _appendLock?.Dispose();
        _lock?.Dispose();
    }

    private static StateDirectory? OpenShared(MachineServices machine, NodeSettings settings)
    {
        var shared = new SharedDataDirectory(machine.Disk, settings);
        if (shared.TakesOverSettings)
        {
            Pause(machine, PreviousOwnerWaitMax);
        }

        using IDiskFile choosing = Lock(machine, Path.Combine(settings.DataDir, SelectionLockName), SelectionLockWaitMax);

        // A node with automatic shards moves all data files of its directory aside when it changes its shard.
        bool appends = settings.Has(RoleSet.Data) && settings.Get(Setting.AppendOnly);
        if ((appends && shared.IsUsedByEarlierRelease) || (settings.AutoShards is not null && settings.StateFolder.Length > 0))
        {
            throw new NodeStartException($"akkakv.data-dir: {settings.DataDir} is in use by another process");
        }

        IDiskFile? appendLock = appends ? LockAppendOnlyFile(machine, settings) : null;
        try
        {
            if (!shared.Claim())
            {
                return null;
            }

            var findings = (shared.IsDumpShared, shared.HasUnownedSettings, shared.PredecessorSettings);
            DurableFiles.SyncExistingDirectory(machine.Disk, settings.DataDir);
            StateDirectory opened = Synced(machine.Disk, settings, LockUnlessShared(machine, settings));
            (opened.IsDumpShared, opened.HasUnownedSettings, opened.PredecessorSettings) = findings;
            (opened._appendLock, appendLock) = (appendLock, null);
            return opened;
        }
        finally
        {
            appendLock?.Dispose();
        }
    }

    private static IDiskFile LockAppendOnlyFile(MachineServices machine, NodeSettings settings)
    {
        try
        {
            return Lock(machine, Path.Combine(settings.DataDir, $"{SharedDataDirectory.LockName}-{settings.Identity.AppendOnlyFile}"), LockWaitMax);
        }
        catch (IOException e) when (IsHeld(e))
        {
            throw new NodeStartException(
                $"akkakv.data-dir: {settings.DataDir} is in use by another process with the same append-only file: give each its own dir or appendfilename");
        }
    }

    /// <summary>
    /// Locks a server's state in a shared directory. Returns null if the same server runs already and has no append-only file: as in Redis, this one then
    /// fails because its port is in use, unless the system chooses the port.
    /// </summary>
    private static IDiskFile? LockUnlessShared(MachineServices machine, NodeSettings settings)
    {
        try
        {
            return Lock(machine, Path.Combine(settings.StateDirectory, SharedDataDirectory.LockName), LockWaitMax);
        }
        catch (IOException e) when (IsHeld(e) && !settings.Get(Setting.AppendOnly))
        {
            return null;
        }
    }

    private static IDiskFile Take(MachineServices machine, string path)
    {
        DurableFiles.CreateDirectory(machine.Disk, path);
        return Lock(machine, Path.Combine(path, LockName), LockWaitMax);
    }

    /// <summary>Takes an operating system lock on the open file, which is released however the process ends.</summary>
    private static IDiskFile Lock(MachineServices machine, string file, TimeSpan timeMax)
    {
        for (long until = machine.Clock.MonotonicMs + (long)timeMax.TotalMilliseconds; ; Pause(machine, RetryInterval))
        {
            try
            {
                return machine.Disk.Open(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException e) when (IsHeld(e) && machine.Clock.MonotonicMs < until)
            {
                // Another process holds the lock; try again.
            }
        }
    }

    private static void Pause(MachineServices machine, TimeSpan time) => machine.Workers.WaitUntil(static () => false, time);

    /// <summary>.NET reports a lock that another process holds as EWOULDBLOCK (11, on macOS 35), or as a sharing violation on Windows.</summary>
    private static bool IsHeld(IOException e) => e.HResult == (OperatingSystem.IsMacOS() ? 35 : 11) || e.HResult == unchecked((int)0x80070020);
}
