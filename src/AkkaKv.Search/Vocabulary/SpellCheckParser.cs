using System.Collections.Immutable;
using System.Text;
using AkkaKv.Modules.Suggestions;
using AkkaKv.Protocol;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Vocabulary;

/// <summary>The words of a dictionary with the given name, with one character for each byte; null if there is no such dictionary.</summary>
public delegate ImmutableSortedSet<string>? DictionaryLookup(string name);

/// <summary>A parsed FT.SPELLCHECK.</summary>
/// <param name="Query">The query.</param>
/// <param name="Words">Its different words that no excluded dictionary has.</param>
/// <param name="EditsMax">DISTANCE.</param>
/// <param name="Included">The dictionaries whose words are proposed too.</param>
internal sealed record SpellCheckPlan(Query Query, WordQueryNode[] Words, int EditsMax, ImmutableSortedSet<string>[] Included);

/// <summary>Parses <c>FT.SPELLCHECK index query [DISTANCE edits] [TERMS INCLUDE|EXCLUDE dictionary]… [DIALECT number]</c>.</summary>
internal static class SpellCheckParser
{
    private const int EditsMax = 4;
    private const int WordsMax = 256;
    private const int DictionariesMax = 64;

    public static SpellCheckPlan Parse(in RequestArguments arguments, IndexDefinition definition, int defaultDialect, DictionaryLookup dictionaries)
    {
        var options = new QueryOptionsReader(defaultDialect);
        List<(bool IsIncluded, ImmutableSortedSet<string> Words)> named = [];
        long edits = 1;
        for (int position = 3; position < arguments.Count;)
        {
            var cursor = new ArgumentCursor(arguments, position);
            if ((cursor.Is("DIALECT") || cursor.Is("PARAMS")) && options.TryRead(arguments, ref position))
            {
                continue;
            }

            if (cursor.Accept("TERMS"))
            {
                named.Add(named.Count < DictionariesMax ? ReadTerms(cursor, dictionaries) : throw new SearchException($"At most {DictionariesMax} TERMS"));
            }
            else if (!cursor.Accept("DISTANCE"))
            {
                throw new SearchException($"Unknown argument `{cursor.Shown}`");
            }
            else if (!DecimalNumber.TryParse(cursor.Read("DISTANCE"), out edits) || edits is < 1 or > EditsMax)
            {
                throw new SearchException($"bad distance given, distance must be a natural number between 1 to {EditsMax}");
            }

            position = cursor.Position;
        }

        Query query = QueryParser.Parse(arguments[2], definition, options.Options with { IsVerbatim = true });
        List<WordQueryNode> words = [];
        AddWords(query.Filter, words);
        WordQueryNode[] chosen = [.. words.DistinctBy(TextOf).Where(word => !named.Exists(terms => !terms.IsIncluded && terms.Words.Contains(TextOf(word))))];
        return chosen.Length <= WordsMax
            ? new SpellCheckPlan(query, chosen, (int)edits, [.. named.Where(terms => terms.IsIncluded).Select(terms => terms.Words)])
            : throw new SearchException($"FT.SPELLCHECK is limited to {WordsMax} words");
    }

    private static string TextOf(WordQueryNode word) => Encoding.Latin1.GetString(word.Pattern.Text);

    private static (bool IsIncluded, ImmutableSortedSet<string> Words) ReadTerms(ArgumentCursor cursor, DictionaryLookup dictionaries)
    {
        string use = cursor.AcceptAny("INCLUDE", "EXCLUDE") ?? throw new SearchException("bad format, exclude/include operation was not given");
        string name = cursor.ReadText("TERMS");
        return (use == "INCLUDE", dictionaries(name) ?? throw new SearchException($"Dict does not exist: {SearchErrors.Show(Encoding.Latin1.GetBytes(name))}"));
    }

    private static void AddWords(QueryNode node, List<WordQueryNode> words)
    {
        if (node is WordQueryNode { Pattern: { Kind: TermPatternKind.Exact, Text.Length: > 0 } } word
            && EditDistanceWalk.CountCharacters(word.Pattern.Text) <= EditDistanceWalk.CharactersMax)
        {
            words.Add(word);
        }

        foreach (QueryNode child in node.Operands())
        {
            AddWords(child, words);
        }
    }
}
