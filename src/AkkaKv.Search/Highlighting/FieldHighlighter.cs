using System.Text;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Searching;

namespace AkkaKv.Search.Highlighting;

/// <summary>Applies HIGHLIGHT and SUMMARIZE to the returned fields of a search's documents.</summary>
internal sealed class FieldHighlighter(SearchPlan plan, QueryYieldCounter meter, SharedQueryMemoryBudget memory)
{
    // Splitting and stemming a text takes about this many times as long as copying it.
    private const int CostOfSplitting = 32;

    private readonly MatchedWordFinder _finder = new(plan.Definition, plan.Language, memory);
    private readonly ExcerptWriter _writer = new();
    private readonly Dictionary<string, FieldDefinition> _byIdentifier =
        plan.Definition.Fields.OrderBy(field => field is not TextField).DistinctBy(field => field.Identifier).ToDictionary(field => field.Identifier);

    // The excerpts of the current document. RETURN can ask for one field under a thousand names.
    private readonly Dictionary<(string Identifier, bool HasTags, bool IsSummary), byte[]> _excerpts = [];
    private long _excerptBytes;

    public void BeginDocument()
    {
        _excerpts.Clear();
        _excerptBytes = 0;
    }

    /// <summary>Returns a value as the reply has it.</summary>
    /// <param name="name">The value's name in the reply.</param>
    /// <param name="identifier">The hash field or JSON path that it comes from.</param>
    /// <param name="value">The value.</param>
    /// <param name="terms">The terms by which the document matches.</param>
    public byte[] Apply(byte[] name, byte[] identifier, byte[] value, Dictionary<byte[], double> terms)
    {
        string shown = Encoding.Latin1.GetString(name);
        string source = Encoding.Latin1.GetString(identifier);
        FieldDefinition? field = _byIdentifier.GetValueOrDefault(source);
        bool IsNamedIn(HashSet<string>? names) => names is null || names.Contains(shown) || (field is not null && names.Contains(field.Name));

        HighlightOptions? tags = plan.Highlight is { } highlight && IsNamedIn(highlight.Fields) ? highlight : null;
        SummaryOptions? summary = plan.Summary is { } options && IsNamedIn(options.Fields) ? options : null;
        if ((tags is null && summary is null) || field is not (null or StringField))
        {
            return value;
        }

        var key = (source, tags is not null, summary is not null);
        if (_excerpts.TryGetValue(key, out byte[]? known))
        {
            return known;
        }

        meter.AddBytes((long)CostOfSplitting * value.Length);
        List<MatchedWord> words = field is TextField { IsNotIndexed: false } text ? _finder.Find(value, text, terms) : [];
        return _excerpts[key] = _writer.Write(value, words, tags, summary, Charge);
    }

    private void Charge(int bytes)
    {
        _excerptBytes += bytes;
        SearchLimits.CheckResultBytes(_excerptBytes);
        memory.RequireRoom(_excerptBytes);
    }
}
