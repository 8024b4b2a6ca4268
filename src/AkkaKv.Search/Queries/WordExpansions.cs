namespace AkkaKv.Search.Queries;

/// <summary>What a word of a query finds besides itself.</summary>
[Flags]
public enum WordExpansions
{
    /// <summary>The words with the same stem.</summary>
    Stems = 1,

    /// <summary>The words with the same sound, in PHONETIC fields.</summary>
    Sounds = 2,

    /// <summary>The other words of its synonym groups.</summary>
    Synonyms = 4,

    /// <summary>The default.</summary>
    All = Stems | Sounds | Synonyms,
}
