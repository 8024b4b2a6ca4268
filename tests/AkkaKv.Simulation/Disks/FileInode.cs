using System.Runtime.InteropServices;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Disks;

/// <summary>A simulated file with two copies of its bytes: the page cache, which processes see, and the device, which survives a power cut.</summary>
internal sealed class FileInode(UnixFileMode permissions, DateTime createdUtc) : Inode
{
    public const int SectorLength = 512;

    private const int None = int.MaxValue;

    private readonly List<byte> _cached = [];
    private readonly List<byte> _durable = [];
    private readonly SortedSet<int> _dirtySectors = [];
    private int _firstDirtyByte = None;

    /// <summary>The shortest length to which the simulated file was truncated since its last fsync.</summary>
    private int _cutAt = None;

    private enum PowerCutLossKind
    {
        Everything,
        Nothing,
        Tail,
        TailButNotLength,
        SomeSectors,
    }

    public UnixFileMode Permissions => permissions;

    public DateTime LastWriteUtc { get; set; } = createdUtc;

    public int Length => _cached.Count;

    public ReadOnlySpan<byte> Bytes => CollectionsMarshal.AsSpan(_cached);

    public void Write(ReadOnlySpan<byte> bytes, int offset)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        var end = offset + bytes.Length;
        Resize(_cached, Math.Max(Length, end));
        bytes.CopyTo(CollectionsMarshal.AsSpan(_cached)[offset..]);
        _firstDirtyByte = Math.Min(_firstDirtyByte, offset);
        for (var sector = offset / SectorLength; sector * SectorLength < end; sector++)
        {
            _dirtySectors.Add(sector);
        }
    }

    public void SetLength(int length)
    {
        if (length < Length)
        {
            _cutAt = Math.Min(_cutAt, length);
        }

        Resize(_cached, length);
    }

    public void Sync()
    {
        WriteBack(_dirtySectors, end: Length, Length);
        MarkClean();
        _cutAt = None;
    }

    /// <summary>Marks the dirty pages clean, as Linux does when fsync fails: they stay readable, but no later fsync writes them.</summary>
    public void MarkClean()
    {
        _dirtySectors.Clear();
        _firstDirtyByte = None;
    }

    /// <summary>
    /// Simulates a power cut for this file: a random part of its unsynced changes reaches the disk, and the rest is lost with the page cache.
    /// </summary>
    public void CutPower(SimulationRandom random)
    {
        if (_dirtySectors.Count > 0 || _cutAt != None || _durable.Count != Length)
        {
            WriteBackPartly(random);
        }

        DropUnsynced();
    }

    /// <summary>Forgets all changes since the last fsync.</summary>
    public void DropUnsynced()
    {
        _cached.Clear();
        _cached.AddRange(_durable);
        MarkClean();
        _cutAt = None;
    }

    public void FlipBit(int offset, int bit)
    {
        _cached[offset] ^= (byte)(1 << bit);
        if (offset < _durable.Count)
        {
            _durable[offset] ^= (byte)(1 << bit);
        }
    }

    /// <summary>Zeroes the end of the file in the page cache, but not on the device.</summary>
    public void ZeroCachedEnd(int length) => CollectionsMarshal.AsSpan(_cached)[^length..].Clear();

    private static void Resize(List<byte> bytes, int length)
    {
        var before = bytes.Count;
        CollectionsMarshal.SetCount(bytes, length);
        if (length > before)
        {
            CollectionsMarshal.AsSpan(bytes)[before..].Clear();
        }
    }

    private void WriteBackPartly(SimulationRandom random)
    {
        var tornAt = (int)random.Between(Math.Min(_firstDirtyByte, Length), Length);
        switch (random.Pick(Enum.GetValues<PowerCutLossKind>()))
        {
            case PowerCutLossKind.Nothing:
                WriteBack(_dirtySectors, end: Length, Length);
                break;
            case PowerCutLossKind.Tail:
                WriteBack(_dirtySectors, tornAt, Math.Max(tornAt, Math.Min(_cutAt, _durable.Count)));
                break;
            case PowerCutLossKind.TailButNotLength:
                WriteBack(_dirtySectors, tornAt, Length);
                break;
            case PowerCutLossKind.SomeSectors:
                WriteBack(_dirtySectors.Where(_ => random.Chance(0.5)), end: Length, Length);
                break;
            case PowerCutLossKind.Everything:
                break;
        }
    }

    /// <summary>
    /// Sets the file's durable length, and copies the given sectors from the page cache to the device, up to the offset <paramref name="end"/>.
    /// </summary>
    private void WriteBack(IEnumerable<int> sectors, int end, int length)
    {
        Resize(_durable, Math.Min(_cutAt, _durable.Count));
        Resize(_durable, length);
        foreach (var sector in sectors)
        {
            var start = sector * SectorLength;
            if (start < end)
            {
                Bytes[start..Math.Min(start + SectorLength, end)].CopyTo(CollectionsMarshal.AsSpan(_durable)[start..]);
            }
        }
    }
}
