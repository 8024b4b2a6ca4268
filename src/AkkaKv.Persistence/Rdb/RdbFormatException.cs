namespace AkkaKv.Persistence.Rdb;

/// <summary>The bytes are not an RDB file that can be loaded. Nothing after <see cref="Offset"/> was given to the sink.</summary>
public sealed class RdbFormatException(string problem, long offset)
    : Exception($"RDB: {problem} at offset {offset}")
{
    /// <summary>Where, in bytes from the beginning of the RDB, the record starts that could not be read.</summary>
    public long Offset { get; } = offset;

    /// <summary>The description of the RDB's defect, without the offset.</summary>
    public string Problem { get; } = problem;

    /// <summary>Whether the unreadable RDB record has a value type that AkkaKv does not support, as opposed to being damaged.</summary>
    public bool IsUnsupported { get; init; }
}
