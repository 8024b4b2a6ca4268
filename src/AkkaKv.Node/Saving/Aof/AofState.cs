namespace AkkaKv.Node.Saving.Aof;

/// <summary>The state of the append-only file: Off → AwaitsBase → On, and from On to AwaitsBase when a master's data replace the node's.</summary>
internal enum AofState
{
    /// <summary>Nothing is written.</summary>
    Off,

    /// <summary>Commands are written, but their base is not complete yet. The manifest still names older files, which are consistent in themselves.</summary>
    AwaitsBase,

    /// <summary>The files have all data.</summary>
    On,
}
