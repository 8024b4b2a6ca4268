namespace AkkaKv.Platform;

/// <summary>The result of probing a process's beacon, which shows whether the process still exists.</summary>
public enum ProcessLiveness
{
    /// <summary>The probe has failed, so it is unknown whether the process exists.</summary>
    Unknown,

    /// <summary>The process exists, though it may be stopped.</summary>
    Present,

    /// <summary>The probed process has ended, or does not run on this machine.</summary>
    Absent,
}

/// <summary>
/// Detects whether a local process is alive, by a beacon: a random name that the kernel holds for the process until the last of its threads has ended. No name
/// is used twice. Safe from any thread.
/// </summary>
public interface IProcessLivenessBeacons
{
    /// <summary>
    /// This process's liveness beacon: a random name that the kernel holds until the process ends. Empty if the process cannot have a beacon.
    /// </summary>
    string Own { get; }

    /// <summary>Asks the local kernel whether the process with the given beacon name still exists. The call never blocks, and no packet is sent.</summary>
    ProcessLiveness Probe(string name);
}
