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
    /// <summary>The name that the kernel holds to show that this process is alive; empty if the process can have no such beacon.</summary>
    string Own { get; }

    /// <summary>Asks the local kernel whether the process with the given beacon name still exists. The call never blocks, and no packet is sent.</summary>
    ProcessLiveness Probe(string name);
}
