namespace AkkaKv.Simulation.Disks;

/// <summary>The calls to a disk at which a process can be made to die.</summary>
internal enum CrashPoint
{
    /// <summary>After any successful call that changes or syncs something.</summary>
    AfterCall,

    /// <summary>After a rename, which is when one file has changed and the others have not.</summary>
    AfterRename,

    /// <summary>When a write has stored only some of its bytes.</summary>
    InsideWrite,
}
