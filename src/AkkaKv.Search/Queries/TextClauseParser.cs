using System.Text;
using AkkaKv.Modules;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Search.Queries;

/// <summary>Reads the parts of a query that search text fields: words, phrases and patterns.</summary>
internal sealed class TextClauseParser
{
    // Some languages replace an ending with a longer one.
    private const int StemGrowthMax = 16;

    private readonly QueryParserCursor _reader;
    private readonly StopWords? _stopWords;
    private readonly List<TextField> _fields;
    private readonly UInt128 _searched;
    private readonly UInt128 _withEmpty;
    private int _wordBytes;

    public TextClauseParser(QueryParserCursor reader)
    {
        _reader = reader;
        if (!reader.IsDialect1 && reader.Options.InFields?.Except(reader.Index.Fields.Select(field => field.Name)).FirstOrDefault() is { } unknown)
        {
            throw new SearchException($"Unknown field `{SearchErrors.Show(Encoding.Latin1.GetBytes(unknown))}` in INFIELDS");
        }

        _stopWords = reader.Options.KeepsStopWords ? null : StopWords.Of(reader.Index);
        _fields = [.. reader.Index.Fields.OfType<TextField>()];
        for (int i = 0; i < _fields.Count; i++)
        {
            bool isSearched = !_fields[i].IsNotIndexed && (reader.Options.InFields?.Contains(_fields[i].Name) ?? true);
            _searched |= isSearched ? UInt128.One << i : 0;
            _withEmpty |= _fields[i].IndexesEmpty ? UInt128.One << i : 0;
            PhoneticFields |= _fields[i].IsPhonetic ? UInt128.One << i : 0;
        }
    }

    /// <summary>The bit mask of the text fields with PHONETIC.</summary>
    public UInt128 PhoneticFields { get; }

    // Whether the index stores word positions. Without them, Redis accepts any word distance and order.
    private bool HasPositions => !_reader.Index.NoOffsets;

    private int? Slop => HasPositions ? _reader.Options.Slop : null;

    private bool IsInOrder => HasPositions && _reader.Options.IsInOrder;

    /// <summary>The bit mask of the text field that a token names; 0 for an unknown field in dialect 1.</summary>
    public UInt128 MaskOf(in QueryToken name) =>
        _reader.FieldOf<TextField>(name, "TEXT") is { } named ? UInt128.One << _fields.FindIndex(field => field.Number == named.Number) : 0;

    /// <summary>Combines query clauses with AND, applying the query's SLOP and INORDER options. Returns null if there are no clauses.</summary>
    public QueryNode? Intersect(List<QueryNode> children) => children.Count > 1 ? new AndQueryNode(children, Slop, IsInOrder) : children.FirstOrDefault();

    /// <summary>
    /// Whether an AND node of the query tree has the same options as those that <see cref="Intersect"/> creates, so that more operands can be added to it.
    /// </summary>
    public bool IsPlain(AndQueryNode node) => !node.IsPhrase && node.Weight == 1 && node.Slop == Slop && node.IsInOrder == IsInOrder;

    /// <summary>Parses one text clause; returns null for a stop word.</summary>
    /// <param name="fields">The text fields to which the query restricts the clause, as a bit mask; null if it names no fields.</param>
    public QueryNode? Read(UInt128? fields)
    {
        QueryToken token = _reader.Next;
        if (token.Kind == TokenKind.Pattern)
        {
            _reader.Take();
            return TermPatterns.Of(token, WordOf(token, keepsEscapes: token.Pattern == TermPatternKind.Wildcard)) is { } pattern
                ? Node(fields, pattern)
                : new MatchNothingQueryNode();
        }

        if (token.Sign == '%')
        {
            return ReadFuzzy(fields);
        }

        if (_reader.IsDialect1)
        {
            return _reader.Accept('"') ? ReadPhraseOfTokens(fields) : ReadWords(fields);
        }

        _reader.TakeValue();
        return token.Kind == TokenKind.Quoted && !token.Text.IsEmpty ? Phrase(fields, CountWordBytes(token.Text.Span)) : Word(fields, token);
    }

    // In dialect 1, consecutive words are one operand: "a b | c d" is a union of two pairs. A stop word ends the operand.
    private QueryNode? ReadWords(UInt128? fields)
    {
        List<QueryNode> words = [];
        while (Word(fields, _reader.TakeValue()) is { } word)
        {
            words.Add(word);
            if (!_reader.IsAtValue || IsStopWord(Normalize(_reader.Next.Text.Span)))
            {
                break;
            }
        }

        return Intersect(words);
    }

    private QueryNode ReadPhraseOfTokens(UInt128? fields)
    {
        List<QueryNode> words = [];
        do
        {
            AddToPhrase(words, fields, WordOf(_reader.TakeValue()));
        }
        while (!_reader.Accept('"'));

        return Phrase(words);
    }

    private QueryNode Phrase(UInt128? fields, ReadOnlySpan<byte> text)
    {
        List<QueryNode> words = [];
        foreach (ReadOnlySpan<byte> word in new Tokenizer(text, stackalloc byte[Tokenizer.WordLengthMax]))
        {
            _reader.CountPart();
            AddToPhrase(words, fields, word.ToArray());
        }

        _reader.CountPart();
        return Phrase(words);
    }

    // Adds a word to a phrase query unless it is a stop word. Stop words take up no position in an indexed document, so the phrase still matches.
    private void AddToPhrase(List<QueryNode> words, UInt128? fields, byte[] word)
    {
        if (!IsStopWord(word))
        {
            words.Add(Node(fields, new TermPattern(TermPatternKind.Exact, word)));
        }
    }

    private QueryNode Phrase(List<QueryNode> words) =>
        words.Count > 1
            ? new AndQueryNode(words, HasPositions ? 0 : null, IsInOrder: HasPositions) { IsPhrase = true }
            : words.FirstOrDefault() ?? new MatchNothingQueryNode();

    private QueryNode ReadFuzzy(UInt128? fields)
    {
        int edits = 0;
        while (edits < QueryLimits.EditsMax && _reader.Accept('%'))
        {
            edits++;
        }

        byte[] word = WordOf(_reader.TakeValue());
        for (int i = 0; i < edits; i++)
        {
            _reader.Expect('%');
        }

        return Node(fields, new TermPattern(TermPatternKind.Fuzzy, word, edits));
    }

    private QueryNode? Word(UInt128? fields, in QueryToken token)
    {
        byte[] word = WordOf(token);
        var pattern = new TermPattern(TermPatternKind.Exact, word);
        if (word.Length == 0)
        {
            return fields is null || (fields & _withEmpty) != 0 ? Node((fields ?? _searched) & _withEmpty, pattern) : throw TermPatterns.EmptyIsNotIndexed();
        }

        if (!token.NamesParameter && IsStopWord(word))
        {
            return null;
        }

        QueryNode node = Node(fields, pattern);
        return node is WordQueryNode plain && !_reader.Options.IsVerbatim ? Expand(plain, word, _reader.Options.Expansions) : node;
    }

    private WordQueryNode Expand(WordQueryNode node, byte[] word, WordExpansions expansions) => node with
    {
        Stem = expansions.HasFlag(WordExpansions.Stems) ? StemOf(word) : null,
        Sound = expansions.HasFlag(WordExpansions.Sounds) && (node.Fields & PhoneticFields) != 0 ? SoundOf(word) : null,
        Synonyms = expansions.HasFlag(WordExpansions.Synonyms) && _reader.Index.Synonyms.Count > 0 ? SynonymsOf(word) : node.Synonyms,
    };

    private byte[] StemOf(byte[] word) =>
        Stemming.Stem(_reader.Options.Language ?? _reader.Index.Language, word, stackalloc byte[word.Length + StemGrowthMax]).ToArray();

    private static byte[]? SoundOf(byte[] word) =>
        DoubleMetaphone.Encode(word, stackalloc byte[DoubleMetaphone.CodeLengthMax]) is { IsEmpty: false } sound ? sound.ToArray() : null;

    private List<byte[]> SynonymsOf(byte[] word)
    {
        HashSet<string> seen = [Encoding.Latin1.GetString(word)];
        List<byte[]> synonyms = [];
        foreach (string synonym in _reader.Index.Synonyms.SynonymsOf(seen.First()))
        {
            _reader.CountPart();
            if (synonym.Length > 0 && seen.Add(synonym))
            {
                synonyms.Add(Encoding.Latin1.GetBytes(synonym));
            }
        }

        return synonyms;
    }

    private QueryNode Node(UInt128? fields, TermPattern pattern)
    {
        UInt128 mask = (fields ?? _searched) & _searched;
        return mask == 0 ? new MatchNothingQueryNode() : new WordQueryNode(mask, pattern, Stem: null) { NamesFields = fields is not null };
    }

    private bool IsStopWord(ReadOnlySpan<byte> word) => _stopWords?.Contains(word) ?? false;

    private byte[] WordOf(in QueryToken token, bool keepsEscapes = false) => Normalize(CountWordBytes(_reader.ValueOf(token)), keepsEscapes);

    private ReadOnlySpan<byte> CountWordBytes(ReadOnlySpan<byte> words)
    {
        _wordBytes += words.Length;
        return _wordBytes <= QueryLimits.WordBytesMax ? words : throw new SearchException($"Query has more than {QueryLimits.WordBytesMax} bytes of words");
    }

    private static byte[] Normalize(ReadOnlySpan<byte> text, bool keepsEscapes = false)
    {
        Span<byte> word = stackalloc byte[Math.Min(CaseFolding.LengthMax(text.Length), Tokenizer.WordLengthMax)];
        return word[..CaseFolding.ToLower(keepsEscapes ? text : QueryLexer.Unescape(text), word)].ToArray();
    }
}
