namespace AkkaKv.Simulation.Machines;

/// <summary>The clocks and the speed of a machine. They outlive its processes, and faults change them.</summary>
internal sealed class MachineClocksAndSpeed
{
    /// <summary>The wall-clock time at which the simulation starts.</summary>
    public static readonly DateTimeOffset Origin = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The rate of the monotonic clocks; 1 is exact.</summary>
    public double ClockRate { get; init; } = 1;

    /// <summary>The reading of the machine's monotonic clocks when the simulation starts.</summary>
    public long UptimeMs { get; init; }

    /// <summary>
    /// Identifies the simulated host's kernel. Processes on the same kernel can tell whether the others are alive, like containers that share a network, but
    /// share nothing else.
    /// </summary>
    public long Kernel { get; set; }

    /// <summary>How far the machine's wall clock is off, in milliseconds.</summary>
    public long DateErrorMs { get; set; }

    /// <summary>Time for which the machine was suspended. Only the lease clock and the time of day count it.</summary>
    public long SuspendedNs { get; set; }

    /// <summary>
    /// The processor time charged for each clock read, which is the only CPU cost in the simulation. Time-sliced work reads the clock as it goes, so a large
    /// value splits even a small snapshot or slot move into many time slices.
    /// </summary>
    public long ClockReadingNs { get; set; } = 200;

    /// <summary>The longest time until background work, such as a write or an fsync, is done.</summary>
    public long BackgroundDelayMaxUs { get; set; } = 500;

    /// <summary>The time that each work item of the thread pool takes. Small state files, such as a sentinel's votes, are fsynced there.</summary>
    public long PoolWorkMs { get; set; }

    /// <summary>How long a simulated fsync blocks the process when an actor calls it. An fsync in background work blocks nothing.</summary>
    public long BlockingSyncMs { get; set; }

    /// <summary>Whether the disk answers nothing. Background work for it waits, and so does the whole process once an actor changes a file.</summary>
    public bool IsDiskStalled { get; set; }

    /// <summary>The name of the workers that hang, as on a bad sector of their file, while the rest of the disk works; null for none.</summary>
    public string? StalledWorker { get; set; }
}
