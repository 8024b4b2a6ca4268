namespace AkkaKv.Search.Schema;

/// <summary>The type of the keys that an index covers.</summary>
public enum DocumentType
{
    /// <summary>The index covers hashes.</summary>
    Hash,

    /// <summary>The index covers JSON documents.</summary>
    Json,
}

/// <summary>An index as defined by FT.CREATE and FT.ALTER. In all its strings, a character is one byte.</summary>
public sealed record IndexDefinition
{
    /// <summary>The name of the index.</summary>
    public required string Name { get; init; }

    /// <summary>The type of the indexed keys, from the ON option.</summary>
    public DocumentType On { get; init; }

    /// <summary>The prefixes of the keys that the index covers. The list is never empty: the empty prefix stands for all keys.</summary>
    public IReadOnlyList<string> Prefixes { get; init; } = [""];

    /// <summary>FILTER: an expression that a document must meet to be indexed.</summary>
    public string? Filter { get; init; }

    /// <summary>The SCORE option: the default factor by which a document's relevance score is multiplied.</summary>
    public double DefaultScore { get; init; } = 1;

    /// <summary>SCORE_FIELD: the field that holds a document's own relevance factor.</summary>
    public string? ScoreField { get; init; }

    /// <summary>LANGUAGE: the language of documents and queries that name none.</summary>
    public SearchLanguage Language { get; init; }

    /// <summary>LANGUAGE_FIELD: the field that names a document's own language.</summary>
    public string? LanguageField { get; init; }

    /// <summary>PAYLOAD_FIELD: the field that WITHPAYLOADS returns.</summary>
    public string? PayloadField { get; init; }

    /// <summary>The groups of FT.SYNUPDATE. Only queries use them, so they can change without a new build of the index.</summary>
    public SynonymTable Synonyms { get; init; } = SynonymTable.Empty;

    /// <summary>INDEXALL ENABLE. It only speeds up Redis's query <c>*</c>; AkkaKv just reports it in FT.INFO.</summary>
    public bool IndexesAll { get; init; }

    /// <summary>ASYNC. It permits Redis to index a document after its write; here a write always indexes it.</summary>
    public bool IsAsync { get; init; }

    /// <summary>The index's stop words from the STOPWORDS option, in lower case; null if the default list applies.</summary>
    public IReadOnlyList<string>? StopWords { get; init; }

    /// <summary>The NOOFFSETS option: the index stores no word positions, so it cannot check that words form a phrase.</summary>
    public bool NoOffsets { get; init; }

    /// <summary>NOFREQS: a word counts once in a document.</summary>
    public bool NoFrequencies { get; init; }

    /// <summary>The NOHL option. It affects only how Redis stores an index; AkkaKv just reports it in FT.INFO.</summary>
    public bool NoHighlights { get; init; }

    /// <summary>The NOFIELDS option. It affects only how Redis stores an index; AkkaKv just reports it in FT.INFO.</summary>
    public bool NoFields { get; init; }

    /// <summary>The MAXTEXTFIELDS option. It affects only how Redis stores an index; AkkaKv just reports it in FT.INFO.</summary>
    public bool HasMaxTextFields { get; init; }

    /// <summary>SKIPINITIALSCAN: the keys that exist at FT.CREATE are left out.</summary>
    public bool SkipsInitialScan { get; init; }

    /// <summary>TEMPORARY: the seconds without use after which the index is dropped with its documents; null for a permanent index.</summary>
    public long? IdleSecondsMax { get; init; }

    /// <summary>The schema's fields, ordered by <see cref="FieldDefinition.Number"/>.</summary>
    public required IReadOnlyList<FieldDefinition> Fields { get; init; }

    /// <summary>The field that queries call by this name, or null.</summary>
    public FieldDefinition? FindField(string name) => Fields.FirstOrDefault(field => field.Name == name);
}
