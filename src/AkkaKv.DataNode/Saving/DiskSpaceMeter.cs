using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving;

/// <summary>Measures the space on a machine's disk for INFO. Another thread does so, because a disk that hangs must not stop the keyspace.</summary>
internal sealed class DiskSpaceMeter(MachineServices machine, string directory)
{
    private const long IntervalMs = 1_000;

    private volatile DiskSpace? _space;
    private volatile bool _isMeasuring;
    private long _dueAt = long.MinValue;

    /// <summary>Returns the last measurement, which is null at first or after an error, and begins the next one.</summary>
    public DiskSpace? Read()
    {
        var now = machine.Clock.MonotonicMs;
        if (now >= _dueAt && !_isMeasuring)
        {
            _dueAt = now + IntervalMs;
            _isMeasuring = true;
            machine.Workers.Run(Measure);
        }

        return _space;
    }

    private void Measure()
    {
        try
        {
            _space = machine.Disk.GetSpace(directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _space = null;
        }

        _isMeasuring = false;
    }
}
