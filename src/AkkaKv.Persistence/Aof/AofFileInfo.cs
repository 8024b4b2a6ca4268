namespace AkkaKv.Persistence.Aof;

/// <summary>The role of a file in the manifest.</summary>
public enum AofFileKind
{
    /// <summary>A base file: a snapshot of all data at one moment.</summary>
    Base,

    /// <summary>An incremental append-only file: the commands executed after the base snapshot was taken.</summary>
    Increment,

    /// <summary>An obsolete base or increment file that is to be deleted.</summary>
    History,
}

/// <summary>One line of the append-only file's manifest, which describes one file.</summary>
/// <param name="Name">The file's name, without a path.</param>
/// <param name="Sequence">The file's number, from 1. Increments are loaded in this order.</param>
/// <param name="Kind">Whether the file is a base snapshot, an incremental file of commands, or an obsolete file that is to be deleted.</param>
public sealed record AofFileInfo(string Name, long Sequence, AofFileKind Kind)
{
    /// <summary>The letter for the file's kind in the manifest: b, i or h.</summary>
    public char Letter => Kind switch
    {
        AofFileKind.Base => 'b',
        AofFileKind.Increment => 'i',
        _ => 'h',
    };
}
