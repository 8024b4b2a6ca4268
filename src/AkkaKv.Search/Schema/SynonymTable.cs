using System.Collections.Immutable;
using NameSets = System.Collections.Immutable.ImmutableSortedDictionary<string, System.Collections.Immutable.ImmutableSortedSet<string>>;

namespace AkkaKv.Search.Schema;

/// <summary>The groups of synonyms of an index. It is immutable. Words are in lower case, and a character is one byte.</summary>
public sealed class SynonymTable
{
    /// <summary>The option by which a saved FT.CREATE carries the table: a count, and pairs of a word and a group.</summary>
    public const string Option = "_SYNONYMS";

    private const int CountMax = 50_000;
    private const int BytesMax = 1024 * 1024;

    private static readonly ImmutableSortedSet<string> NoNames = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private static readonly NameSets NoSets = ImmutableSortedDictionary.Create<string, ImmutableSortedSet<string>>(StringComparer.Ordinal);

    private readonly NameSets _wordsOfGroup;
    private readonly int _bytes;

    private SynonymTable(NameSets groupsOfWord, NameSets wordsOfGroup, int count, int bytes) =>
        (GroupsOfWord, _wordsOfGroup, Count, _bytes) = (groupsOfWord, wordsOfGroup, count, bytes);

    /// <summary>The table without synonyms.</summary>
    public static SynonymTable Empty { get; } = new(NoSets, NoSets, 0, 0);

    /// <summary>Each word with its groups.</summary>
    public NameSets GroupsOfWord { get; }

    /// <summary>The number of <see cref="Pairs"/>.</summary>
    public int Count { get; }

    /// <summary>Each membership of a word in a group.</summary>
    public IEnumerable<(string Word, string Group)> Pairs => GroupsOfWord.SelectMany(word => word.Value.Select(group => (word.Key, group)));

    /// <summary>Whether a word is in a group.</summary>
    public bool Has(string word, string group) => GroupsOfWord.GetValueOrDefault(word, NoNames).Contains(group);

    /// <summary>Whether this table has everything that another has.</summary>
    public bool Includes(SynonymTable other) => this == other || (Count >= other.Count && other.Pairs.All(pair => Has(pair.Word, pair.Group)));

    internal static SynonymTable Read(ArgumentCursor cursor)
    {
        string[] names = cursor.ReadTexts(Option, 2 * CountMax);
        return names.Length % 2 == 0
            ? names.Chunk(2).Aggregate(Empty, (table, pair) => table.With(IndexDefinitionParser.ToWord(pair[0]), pair[1]))
            : throw ArgumentCursor.Bad(Option, "Expected pairs of a word and a group");
    }

    /// <summary>The words that share a group with a word. A word comes once for each such group.</summary>
    internal IEnumerable<string> SynonymsOf(string word) => GroupsOfWord.GetValueOrDefault(word, NoNames).SelectMany(group => _wordsOfGroup[group]);

    internal SynonymTable With(string word, string group)
    {
        int bytes = _bytes + word.Length + group.Length;
        return Has(word, group) ? this
            : Count == CountMax || bytes > BytesMax ? throw new SearchException($"An index's synonyms are limited to {CountMax} words and {BytesMax} bytes")
            : new SynonymTable(Add(GroupsOfWord, word, group), Add(_wordsOfGroup, group, word), Count + 1, bytes);
    }

    private static NameSets Add(NameSets sets, string name, string member) => sets.SetItem(name, sets.GetValueOrDefault(name, NoNames).Add(member));
}
