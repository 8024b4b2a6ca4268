using AkkaKv.Platform;

namespace AkkaKv.Simulation.Disks;

/// <summary>A file that a process has open on a <see cref="SimulatedDisk"/>.</summary>
internal sealed class OpenFile(SimulatedDisk disk, MountedDisk mount, FileInode inode, string path, FileAccess access, FileShare share, FileOptions options)
    : IDiskFile
{
    private bool _isClosed;

    public FileInode Inode => inode;

    public FileShare Share => share;

    /// <summary>The path with which the file was opened.</summary>
    public string Path => path;

    /// <summary>Whether writes to this file alone fail, as when a quota is used up.</summary>
    public bool IsFull { get; set; }

    public long Length
    {
        get
        {
            Require(access);
            return inode.Length;
        }
    }

    public int Read(Span<byte> buffer, long offset)
    {
        Require(FileAccess.Read);
        var rest = inode.Bytes[(int)Math.Min(offset, inode.Length)..];
        var count = Math.Min(rest.Length, buffer.Length);
        rest[..count].CopyTo(buffer);
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        Require(FileAccess.Write);
        if (bytes.IsEmpty)
        {
            return;
        }

        var fitting = IsFull ? bytes.Length / 2
            : disk.Capacity is { } capacity ? (int)Math.Clamp(inode.Length + Math.Max(0, capacity - disk.Used) - offset, 0, bytes.Length)
            : bytes.Length;
        if (disk.MayCrashAt(CrashPoint.InsideWrite))
        {
            inode.Write(bytes[..Math.Min(fitting, disk.PartOf(bytes.Length))], checked((int)offset));
            disk.CountOperation(CrashPoint.InsideWrite);
            if (mount.HasEnded)
            {
                return;
            }
        }

        var isBroken = disk.Fails(disk.FailWrites);
        inode.Write(bytes[..(isBroken ? Math.Min(fitting, disk.PartOf(bytes.Length)) : fitting)], checked((int)offset));
        inode.LastWriteUtc = disk.UtcNow;
        if (isBroken)
        {
            throw DiskErrors.Broken(path);
        }

        if (fitting < bytes.Length)
        {
            throw DiskErrors.Full(path);
        }

        disk.CountOperation();
    }

    public void SetLength(long length)
    {
        Require(FileAccess.Write);
        inode.SetLength(checked((int)length));
        inode.LastWriteUtc = disk.UtcNow;
        disk.CountOperation();
    }

    public void Sync()
    {
        Require(access);
        disk.OnSyncing();
        if (disk.Fails(disk.FailFsyncs))
        {
            inode.MarkClean();
            throw DiskErrors.SyncFailed();
        }

        inode.Sync();
        disk.CountOperation();
    }

    public void Dispose()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        mount.Close(this);
        if (options.HasFlag(FileOptions.DeleteOnClose) && !mount.HasEnded && mount.FileExists(path))
        {
            mount.Delete(path);
        }
    }

    private void Require(FileAccess needed)
    {
        mount.ThrowIfEnded();
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (!access.HasFlag(needed))
        {
            throw DiskErrors.Denied(path);
        }
    }
}
