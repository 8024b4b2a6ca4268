namespace AkkaKv.Simulation.Disks;

/// <summary>The moments during disk I/O at which the simulator can crash a process.</summary>
internal enum CrashPoint
{
    /// <summary>Crash after any successful disk call that changes or syncs something.</summary>
    AfterCall,

    /// <summary>Crash after a rename, when one file has changed and the others have not.</summary>
    AfterRename,

    /// <summary>Crash the simulated process in the middle of a file write, after only some of the bytes are stored.</summary>
    InsideWrite,
}
