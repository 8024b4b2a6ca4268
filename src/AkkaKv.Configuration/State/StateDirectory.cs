using AkkaKv.Commands.Parameters;
using AkkaKv.Node;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Persistence.Files;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>The directory of what a process learns, held by one process at a time.</summary>
internal sealed class StateDirectory : IDisposable
{
    private const string LockName = "lock";

    /// <summary>Held while a process without a name looks for its directory, so that two that start together do not find the same.</summary>
    private const string ChoosingName = ".choosing";

    /// <summary>Somebody may only have looked whether a directory is in use.</summary>
    private static readonly TimeSpan LookTimeMax = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan ChoosingTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>The process that had a directory at another port may be about to start as well.</summary>
    private static readonly TimeSpan OwnerTimeMax = TimeSpan.FromSeconds(1);

    /// <summary>The lock in a directory that is not the process's alone to fill.</summary>
    private const string HiddenLockName = ".akkakv-lock";

    private readonly IDiskFile? _lock;
    private IDiskFile? _clusterFileLock;

    private StateDirectory(IDiskFile? held) => _lock = held;

    /// <summary>Whether another process has its files there, too: of two RDB files of one name the last one that is saved stays.</summary>
    public bool IsShared => _lock is null;

    /// <summary>
    /// Makes the directory if it is missing, checks that it can be written, syncs what it finds there and keeps others out until disposed. Null if another one is to be used by now: then the configuration must be read
    /// again, as a part of it is there.
    /// </summary>
    /// <exception cref="NodeStartException">It cannot be made or written, or another process has it.</exception>
    public static StateDirectory? Open(Machine machine, NodeSettings settings)
    {
        if (OpenAlone(machine, settings) is not { } opened)
            return null;
        if ((settings.Membership?.Path ?? settings.AwaitedCluster?.File) is not { } clusterFile)
            return opened;
        try
        {
            opened._clusterFileLock = Lock(machine, $"{clusterFile}.lock", LookTimeMax);
            DurableFiles.SyncFoundDirectory(machine.Disk, Path.GetDirectoryName(Path.GetFullPath(clusterFile))!);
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

    private static StateDirectory? OpenAlone(Machine machine, NodeSettings settings)
    {
        try
        {
            DurableFiles.CreateDirectory(machine.Disk, settings.DataDir);
            if (settings.OwnsDataDir)
                return Synced(machine.Disk, settings, TakeUnlessShared(machine, settings));
            if (settings.IsNamed)
                return Synced(machine.Disk, settings, Take(machine, settings.StateDirectory));
            if (StateChoice.Of(machine.Disk, settings).HasOtherPort(settings))
                Pause(machine, OwnerTimeMax);
            using IDiskFile choosing = Lock(machine, Path.Combine(settings.DataDir, ChoosingName), ChoosingTimeMax);
            if (StateChoice.Of(machine.Disk, settings).Folder != settings.StateFolder)
                return null;
            IDiskFile held = Take(machine, settings.StateDirectory);
            NodeHome.Note(machine.Disk, settings.StateDirectory, settings.Name);
            return Synced(machine.Disk, settings, held);
        }
        catch (UnauthorizedAccessException)
        {
            throw new NodeStartException($"akkakv.data-dir: {settings.StateDirectory} cannot be written: {DirectoryOwner.ExplainDenial(machine.Disk, settings.StateDirectory)}");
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

    /// <summary>The last process may have ended between a rename and its fsync. This one must not act on a file that a loss of power could take back.</summary>
    private static StateDirectory Synced(IDisk disk, NodeSettings settings, IDiskFile? held)
    {
        try
        {
            DurableFiles.SyncFoundDirectory(disk, settings.StateDirectory);
            return new StateDirectory(held);
        }
        catch
        {
            held?.Dispose();
            throw;
        }
    }

    /// <summary>Whether a process has a directory open.</summary>
    public static bool IsInUse(IDisk disk, string path)
    {
        try
        {
            disk.Open(Path.Combine(path, LockName), FileMode.Open, FileAccess.Read, FileShare.Read).Dispose();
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
        _lock?.Dispose();
    }

    /// <summary>
    /// Several servers may be started from one directory, as Redis's are that have no <c>dir</c>. They get in each other's way only with append-only files.
    /// </summary>
    private static IDiskFile? TakeUnlessShared(Machine machine, NodeSettings settings)
    {
        try
        {
            return Lock(machine, Path.Combine(settings.DataDir, HiddenLockName), LookTimeMax);
        }
        catch (IOException e) when (IsHeld(e) && !settings.Get(Setting.AppendOnly))
        {
            return null;
        }
    }

    private static IDiskFile Take(Machine machine, string path)
    {
        DurableFiles.CreateDirectory(machine.Disk, path);
        return Lock(machine, Path.Combine(path, LockName), LookTimeMax);
    }

    /// <summary>The lock is the system's, on the open file: it ends with the process however that ends.</summary>
    private static IDiskFile Lock(Machine machine, string file, TimeSpan timeMax)
    {
        for (long until = machine.Clock.MonotonicMs + (long)timeMax.TotalMilliseconds; ; Pause(machine, RetryInterval))
        {
            try
            {
                return machine.Disk.Open(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException e) when (IsHeld(e) && machine.Clock.MonotonicMs < until)
            {
                // Once more.
            }
        }
    }

    private static void Pause(Machine machine, TimeSpan time) => machine.Workers.WaitUntil(static () => false, time);

    /// <summary>.NET reports a lock that another process holds as EWOULDBLOCK (11), or as a sharing violation on Windows.</summary>
    private static bool IsHeld(IOException e) => e.HResult is 11 or unchecked((int)0x80070020);
}
