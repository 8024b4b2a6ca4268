namespace AkkaKv.Platform;

/// <summary>The result of probing a process's beacon, which shows whether the process still exists.</summary>
public enum BeaconState
{
    /// <summary>The probe has failed.</summary>
    Unknown,

    /// <summary>The process exists, though it may be stopped.</summary>
    Present,

    /// <summary>The process has ended, or runs elsewhere.</summary>
    Absent,
}

/// <summary>
/// A beacon is a random name that the kernel holds for a process until the last of its threads has ended. No name is used twice. Safe from any thread.
/// </summary>
public interface IBeacons
{
    /// <summary>The beacon of this process; empty if it can have none.</summary>
    string Own { get; }

    /// <summary>Asks the local kernel for a beacon. It never blocks, and no packet is sent.</summary>
    BeaconState Probe(string name);
}
