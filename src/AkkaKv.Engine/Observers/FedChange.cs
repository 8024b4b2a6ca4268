namespace AkkaKv.Engine.Observers;

internal enum FedChangeKind
{
    /// <summary>A command has raised a keyspace event.</summary>
    Event,

    /// <summary>A command has changed a key. This counts only if the command raises no event, as those of filters and sketches do not.</summary>
    Unnamed,

    /// <summary>A key expires or is evicted, whichever command is running. Its value is read at once.</summary>
    Removal,

    /// <summary>A flush or a swap, which every feed of the database reports.</summary>
    WholeDatabase,

    /// <summary>The flush with which a restore or copy begins. It needs no entry, but the streams that follow have other cursors.</summary>
    Replacement,

    /// <summary>The end of a restore or of a forced promotion, which every feed reports.</summary>
    Notice,

    /// <summary>A change that has turned out to need no entry.</summary>
    Dismissed,
}

/// <summary>A change that has yet to be written to its feeds. The texts are indexes into <see cref="FedChanges.Words"/>.</summary>
internal struct FedChange
{
    public FedChangeKind Kind;
    public int Database;
    public int Key;
    public int Event;

    /// <summary>The name of the value's type, which the value's fields follow up to <see cref="ValueEnd"/>.</summary>
    public int Type;

    /// <summary>0 if the key does not exist, or no feed wants its value.</summary>
    public int ValueEnd;

    /// <summary>See <see cref="FedValueReader.Read"/>.</summary>
    public long ValueBytes;
}

/// <summary>Writes the collected changes to their feeds.</summary>
internal interface IFeedWriter
{
    /// <summary>Called while a group of effects is open, so that the entries are replicated in one transaction with their changes.</summary>
    void Write(FedChanges changes, long nowMs);
}
