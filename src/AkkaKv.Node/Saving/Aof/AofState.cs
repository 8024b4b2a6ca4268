namespace AkkaKv.Node.Saving.Aof;

/// <summary>How far the append-only file is: Off → AwaitsBase → On, and from On to AwaitsBase when a master's data replace the node's.</summary>
internal enum AofState
{
    /// <summary>Nothing is written.</summary>
    Off,

    /// <summary>Commands are written behind a base that is not whole yet: what the manifest names is older and of itself consistent.</summary>
    AwaitsBase,

    /// <summary>The files have all data.</summary>
    On,
}
