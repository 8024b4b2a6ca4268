namespace AkkaKv.Node.Saving.Aof;

/// <summary>
/// The state of the append-only file: Off → AwaitsBase → On, and from On to AwaitsBase when a full resynchronisation replaces the node's data.
/// </summary>
internal enum AofState
{
    /// <summary>The append-only file is off, and no commands are written.</summary>
    Off,

    /// <summary>
    /// Commands are appended, but the append-only file's base snapshot is not complete yet. The manifest still names older files, which are consistent in
    /// themselves.
    /// </summary>
    AwaitsBase,

    /// <summary>The append-only file is on, and has all data.</summary>
    On,
}
