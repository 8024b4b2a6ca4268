namespace AkkaKv.Search.Indexes;

/// <summary>The counts and sizes of a search index, for FT.INFO. Its strings hold raw bytes, one per character.</summary>
public sealed record IndexStatistics
{
    /// <summary>The number of keys in the search index, including expired keys that have not been removed yet.</summary>
    public long Documents { get; init; }

    /// <summary>The highest document id in use, counted from 1.</summary>
    public long DocumentIdMax { get; init; }

    /// <summary>The number of distinct words and stems in the index.</summary>
    public long Terms { get; init; }

    /// <summary>The number of index entries. Each links a document to one of its words, stems, tags, numbers or geographic points.</summary>
    public long Records { get; init; }

    /// <summary>The total native memory used by the search index, in bytes.</summary>
    public long TotalBytes { get; init; }

    /// <summary>Bytes of the inverted index.</summary>
    public long InvertedBytes { get; init; }

    /// <summary>Bytes of the documents' keys and indexed values.</summary>
    public long DocumentBytes { get; init; }

    /// <summary>Bytes of vectors and their graphs.</summary>
    public long VectorBytes { get; init; }

    /// <summary>How often a key could not be indexed.</summary>
    public long Failures { get; init; }

    /// <summary>The reason for the last indexing failure, or null.</summary>
    public string? LastError { get; init; }

    /// <summary>The key that last failed to be indexed, or null.</summary>
    public string? LastErrorKey { get; init; }

    /// <summary>The failures of each field, by <see cref="Schema.FieldDefinition.Number"/>.</summary>
    public IReadOnlyList<FieldIndexingFailures> Fields { get; init; } = [];
}

/// <summary>How often a field's value prevented a key from being indexed, with the reason and key of the last failure.</summary>
public readonly record struct FieldIndexingFailures(long Count, string? LastError, string? LastErrorKey);
