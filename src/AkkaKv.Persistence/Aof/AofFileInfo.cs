namespace AkkaKv.Persistence.Aof;

/// <summary>The role of a file in the manifest.</summary>
public enum AofFileKind
{
    /// <summary>All data as of one moment.</summary>
    Base,

    /// <summary>The commands executed after the base.</summary>
    Increment,

    /// <summary>Not needed any more; to be deleted.</summary>
    History,
}

/// <summary>One line of a manifest.</summary>
/// <param name="Name">The file's name, without a path.</param>
/// <param name="Sequence">The file's number, from 1. Increments are loaded in this order.</param>
/// <param name="Kind">The file's role.</param>
public sealed record AofFileInfo(string Name, long Sequence, AofFileKind Kind)
{
    /// <summary>The kind's letter in the manifest.</summary>
    public char Letter => Kind switch
    {
        AofFileKind.Base => 'b',
        AofFileKind.Increment => 'i',
        _ => 'h',
    };
}
