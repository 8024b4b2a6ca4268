namespace AkkaKv.Persistence.Rdb;

/// <summary>Thrown when the input is not a loadable RDB file. No data after <see cref="Offset"/> has been passed on to the reader's consumer.</summary>
public sealed class RdbFormatException(string problem, long offset)
    : Exception($"RDB: {problem} at offset {offset}")
{
    /// <summary>The byte offset in the RDB file at which the unreadable record starts.</summary>
    public long Offset { get; } = offset;

    /// <summary>The description of the RDB's defect, without the offset.</summary>
    public string Problem { get; } = problem;

    /// <summary>Whether the unreadable RDB record has a value type that AkkaKv does not support, as opposed to being damaged.</summary>
    public bool IsUnsupported { get; init; }

    /// <summary>What to do about a file that may be sound, as sentences; null for a damaged file.</summary>
    public string? Remedy { get; init; }

    /// <summary>The message, followed by the remedy if there is one.</summary>
    public string MessageWithRemedy => Remedy is null ? Message : $"{Message}. {Remedy}";
}
