namespace AkkaKv.Proof.Soak.Watching;

/// <summary>
/// Detects stalls of the whole machine, as when the host of a virtual machine is overloaded or copies the VM. An outage during such a stall is not AkkaKv's
/// fault.
/// </summary>
internal sealed class MachineStallDetector : IDisposable
{
    private const int PeriodMs = 50;

    /// <summary>If an idle thread wakes up this much too late, the whole machine is assumed to have stalled.</summary>
    private const long LateMinUs = 1_000_000;

    private readonly RunClock _clock;
    private readonly List<MachineStall> _found = [];
    private readonly ManualResetEventSlim _end = new();
    private readonly Thread _thread;

    public MachineStallDetector(RunClock clock)
    {
        _clock = clock;
        _thread = new Thread(Watch) { IsBackground = true, Name = "standstills", Priority = ThreadPriority.Highest };
        _thread.Start();
    }

    /// <summary>The machine stalls detected so far, oldest first.</summary>
    public IReadOnlyList<MachineStall> Found
    {
        get
        {
            lock (_found)
            {
                return [.. _found];
            }
        }
    }

    public void Dispose()
    {
        _end.Set();
        _thread.Join();
        _end.Dispose();
    }

    private void Watch()
    {
        long last = _clock.NowUs;
        while (!_end.Wait(PeriodMs))
        {
            long now = _clock.NowUs;
            if (now - last >= LateMinUs)
            {
                lock (_found)
                {
                    _found.Add(new MachineStall(last, now));
                }
            }
            last = now;
        }
    }
}

/// <summary>A period in which the whole machine was stalled.</summary>
internal readonly record struct MachineStall(long FromUs, long ToUs)
{
    /// <summary>Returns how many microseconds of this machine stall fall within the given time range.</summary>
    public long Within(long fromUs, long toUs) => Math.Max(0, Math.Min(ToUs, toUs) - Math.Max(FromUs, fromUs));
}
