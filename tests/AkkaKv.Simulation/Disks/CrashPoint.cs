namespace AkkaKv.Simulation.Disks;

/// <summary>The calls to a disk at which a process can be made to die.</summary>
internal enum CrashPoint
{
    /// <summary>Crash after any successful disk call that changes or syncs something.</summary>
    AfterCall,

    /// <summary>Crash after a rename, when one file has changed and the others have not.</summary>
    AfterRename,

    /// <summary>Crash when a write has stored only some of its bytes.</summary>
    InsideWrite,
}
