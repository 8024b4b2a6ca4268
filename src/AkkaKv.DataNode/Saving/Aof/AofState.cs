namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// The state of the append-only file. Enabling it goes from Off through AwaitsBase to On. It returns from On to AwaitsBase when a full resynchronisation
/// replaces the node's data.
/// </summary>
internal enum AofState
{
    /// <summary>The append-only file is off, and no commands are written.</summary>
    Off,

    /// <summary>
    /// Commands are being appended, but the append-only file's new base snapshot is not complete yet. Until it is, the manifest lists the older files, which
    /// still form a consistent data set.
    /// </summary>
    AwaitsBase,

    /// <summary>The append-only file is on, and has all data.</summary>
    On,
}
