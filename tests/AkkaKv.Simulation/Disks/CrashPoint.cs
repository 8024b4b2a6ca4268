namespace AkkaKv.Simulation.Disks;

/// <summary>The moments during disk I/O at which the simulator can crash a process.</summary>
internal enum CrashPoint
{
    /// <summary>Crash after any successful disk call that changes or syncs something.</summary>
    AfterCall,

    /// <summary>Crash the simulated process right after a file rename, when that file has been replaced but related files have not.</summary>
    AfterRename,

    /// <summary>Crash the simulated process in the middle of a file write, after only some of the bytes are stored.</summary>
    InsideWrite,
}
