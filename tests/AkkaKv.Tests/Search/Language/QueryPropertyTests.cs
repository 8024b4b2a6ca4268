using System.Text;
using AkkaKv.Search;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Tests.Search.Language;

public sealed class QueryPropertyTests
{
    // For each of six search terms, a bit mask of the documents that contain it. There are 64 documents, one for each combination of the terms.
    private static readonly ulong[] DocumentsWith =
        [.. Enumerable.Range(0, 6)
            .Select(term => Enumerable.Range(0, 64).Aggregate(0UL, (set, document) => set | ((ulong)((document >> term) & 1) << document)))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_random_formula_selects_the_documents_that_it_was_written_for(int dialect)
    {
        var random = new Random(dialect);
        for (int i = 0; i < 1000; i++)
        {
            (string text, ulong documents, _) = Formula(random, dialect, depth: 4);
            Assert.True(documents == Evaluate(QueryTreePrinter.Parse(text, $"DIALECT {dialect}").Filter), text);
        }
    }

    [Fact]
    public void An_escaped_value_is_the_same_term_in_a_query_as_in_a_document()
    {
        string[] characters = [.. "aZ9_ !\"#$%&'()*+-./:;<=>?@[\\]^`{|}~éÉİȺ中".Select(character => character.ToString()), "😀"];
        var random = new Random(3);
        byte[] buffer = new byte[TagSplitter.TagLengthMax];
        for (int i = 0; i < 1000; i++)
        {
            string value = $"X{string.Concat(random.GetItems(characters, random.Next(8)))}y";
            string escaped = string.Concat(value.Select(character => character < 128 && !char.IsLetterOrDigit(character) ? $"\\{character}" : $"{character}"));
            string options = $"DIALECT {1 + (i % 2)}";

            var words = new Tokenizer(Encoding.UTF8.GetBytes(escaped), buffer);
            Assert.True(words.MoveNext());
            Assert.Equal(words.Current.ToArray(), Assert.IsType<WordQueryNode>(QueryTreePrinter.Parse(escaped, options).Filter).Pattern.Text);

            var tags = new TagSplitter(Encoding.UTF8.GetBytes(value), (TagField)QueryTreePrinter.Index.FindField("tag")!, buffer);
            Assert.True(tags.MoveNext());
            Assert.Equal(tags.Current.ToArray(), Assert.IsType<TagQueryNode>(QueryTreePrinter.Parse($"@tag:{{{escaped}}}", options).Filter).Patterns[0].Text);
        }
    }

    [Fact]
    public void An_unmatched_closing_delimiter_is_reported_at_its_position()
    {
        var random = new Random(4);
        for (int i = 0; i < 200; i++)
        {
            string before = Formula(random, dialect: 2, depth: 3).Text;
            string text = $"{before}{")]};"[i % 4]} {Formula(random, dialect: 2, depth: 2).Text}";
            Assert.StartsWith($"Syntax error at offset {before.Length} near ", Assert.Throws<SearchException>(() => QueryTreePrinter.Parse(text)).Message);
        }
    }

    // Generates a random query, with the set of documents that it matches. In dialect 2 it has only the necessary parentheses. The returned looseness says how
    // weakly its top-level operator binds: 0 for a single operand, 1 for an intersection, 2 for a union.
    private static (string Text, ulong Documents, int Looseness) Formula(Random random, int dialect, int depth)
    {
        int term = random.Next(6);
        int kind = depth == 0 ? 0 : random.Next(4);
        if (kind == 0)
        {
            string[] forms = [$"w{term}", $"@t:w{term}", $"\"W{term}\"", $"@tag:{{w{term}}}", $"@n:[{term} {term}]"];
            return (forms[random.Next(forms.Length)], DocumentsWith[term], 0);
        }

        (string left, ulong inLeft) = Operand(kind - 1);
        if (kind == 1)
        {
            return ($"-{left}", ~inLeft, 0);
        }

        (string right, ulong inRight) = Operand(kind - 1);
        return kind == 2 ? ($"{left} {right}", inLeft & inRight, 1) : ($"{left}|{right}", inLeft | inRight, 2);

        (string, ulong) Operand(int loosenessMax)
        {
            (string text, ulong documents, int looseness) = Formula(random, dialect, depth - 1);
            return (dialect == 1 || looseness > loosenessMax ? $"({text})" : text, documents);
        }
    }

    private static ulong Evaluate(QueryNode node) => node switch
    {
        AndQueryNode and => and.Children.Aggregate(ulong.MaxValue, (set, child) => set & Evaluate(child)),
        OrQueryNode or => or.Children.Aggregate(0UL, (set, child) => set | Evaluate(child)),
        NotQueryNode not => ~Evaluate(not.Child),
        WordQueryNode word => DocumentsWith[word.Pattern.Text[1] - '0'],
        TagQueryNode tag => DocumentsWith[tag.Patterns[0].Text[1] - '0'],
        _ => DocumentsWith[(int)((NumericRangeQueryNode)node).Min],
    };
}
