using System.Globalization;
using System.Text;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>Prints a parsed query as the tree of FT.EXPLAIN. A character is one byte.</summary>
public sealed class QueryExplanation
{
    private const int LengthMax = 16 * 1024 * 1024;

    private readonly StringBuilder _text = new();
    private readonly TextField[] _fields;
    private readonly TextFieldLookup _lookup;

    private QueryExplanation(IndexDefinition index) => (_fields, _lookup) = ([.. index.Fields.OfType<TextField>()], new TextFieldLookup(index));

    /// <summary>The tree, with a line feed after each line.</summary>
    public static string Of(Query query, IndexDefinition index)
    {
        var explanation = new QueryExplanation(index);
        if (query.Nearest is not { } nearest)
        {
            explanation.Print(query.Filter, 0);
        }
        else
        {
            string text = $"K={nearest.Count} nearest vectors in @{nearest.Field.Name}, yields distance as `{nearest.DistanceName}`";
            explanation.PrintGroup($"VECTOR {{{text}}} {{", query.Filter is MatchAllQueryNode ? [] : [query.Filter], "", 0);
        }

        return explanation._text.ToString();
    }

    private static string Show(double number) => double.IsFinite(number) ? number.ToString("F6", CultureInfo.InvariantCulture) : number > 0 ? "inf" : "-inf";

    private static string Show(TermPattern pattern) => (pattern.Kind, Encoding.Latin1.GetString(pattern.Text)) switch
    {
        (TermPatternKind.Prefix, var text) => $"PREFIX{{{text}*}}",
        (TermPatternKind.Suffix, var text) => $"SUFFIX{{*{text}}}",
        (TermPatternKind.Infix, var text) => $"INFIX{{*{text}*}}",
        (TermPatternKind.Wildcard, var text) => $"WILDCARD{{{text}}}",
        (TermPatternKind.Fuzzy, var text) => $"FUZZY{{{text}}}",
        (_, var text) => text,
    };

    private static string AttributesOf(QueryNode node)
    {
        string attributes = (node.Weight == 1 ? "" : FormattableString.Invariant($" $weight: {node.Weight};"))
            + (node is AndQueryNode { IsPhrase: false, Slop: { } slop } ? $" $slop: {slop};" : "")
            + (node is AndQueryNode { IsPhrase: false, IsInOrder: true } ? " $inorder: true;" : "");
        return attributes.Length == 0 ? "" : $" => {{{attributes} }}";
    }

    private static string LineOf(QueryNode node) => node switch
    {
        MatchAllQueryNode => "<WILDCARD>",
        NumericRangeQueryNode range =>
            $"NUMERIC {{{Show(range.Min)} {(range.ExcludesMin ? "<" : "<=")} @{range.Field.Name} {(range.ExcludesMax ? "<" : "<=")} {Show(range.Max)}}}",
        GeoRadiusQueryNode circle => $"GEO {circle.Field.Name}:{{{Show(circle.Longitude)},{Show(circle.Latitude)} --> {Show(circle.RadiusMeters)} m}}",
        GeoShapeQueryNode shape => $"GEOSHAPE{{@{shape.Field.Name} {shape.Relation.ToString().ToUpperInvariant()}}}",
        VectorRangeQueryNode range => $"VECTOR {{Vectors that are within {Show(range.Radius)} distance radius in @{range.Field.Name}}}",
        MissingFieldQueryNode missing => $"ISMISSING{{{missing.Field.Name}}}",
        InKeysQueryNode keys => $"IDS {{{keys.Keys.Count} keys}}",
        _ => "<empty>",
    };

    /// <summary>The fields that all words of a node are limited to; 0 if they differ or are not named.</summary>
    private static UInt128 FieldsOf(QueryNode node) => node switch
    {
        WordQueryNode { NamesFields: true } word => word.Fields,
        AndQueryNode and => CommonFields(and.Children),
        OrQueryNode or => CommonFields(or.Children),
        _ => 0,
    };

    private static UInt128 CommonFields(IReadOnlyList<QueryNode> nodes) => nodes.Select(FieldsOf).Distinct().Take(2).ToList() is [var only] ? only : 0;

    private void Print(QueryNode node, int depth)
    {
        UInt128 mask = FieldsOf(node);
        string fields = mask == 0 ? "" : $"@{string.Join('|', _fields.Where((_, bit) => (mask >> bit & 1) != 0).Select(field => field.Name))}:";
        string attributes = AttributesOf(node);
        switch (node)
        {
            case AndQueryNode and:
                PrintGroup(fields + (and.IsPhrase ? "EXACT {" : "INTERSECT {"), and.Children, attributes, depth);
                break;
            case OrQueryNode or:
                PrintGroup(fields + "UNION {", or.Children, attributes, depth);
                break;
            case NotQueryNode not:
                PrintGroup("NOT{", [not.Child], attributes, depth);
                break;
            case OptionalQueryNode optional:
                PrintGroup("OPTIONAL{", [optional.Child], attributes, depth);
                break;
            case TagQueryNode tag:
                PrintLines($"TAG:@{tag.Field.Name} {{", tag.Patterns.Select(Show), attributes, depth);
                break;
            case WordQueryNode word when WordForms.Of(word, _lookup) is [_, _, ..] forms:
                IEnumerable<string> lines = forms.Select((form, index) => fields + IndexTermEncoding.Show(form.Term) + (index == 0 ? "" : "(expanded)"));
                PrintLines(fields + "UNION {", lines, attributes, depth);
                break;
            default:
                PrintLine(fields + (node is WordQueryNode { Pattern: var pattern } ? Show(pattern) : LineOf(node)) + attributes, depth);
                break;
        }
    }

    private void PrintGroup(string head, IReadOnlyList<QueryNode> children, string attributes, int depth)
    {
        PrintLine(head, depth);
        foreach (QueryNode child in children)
        {
            Print(child, depth + 1);
        }

        PrintLine("}" + attributes, depth);
    }

    private void PrintLines(string head, IEnumerable<string> lines, string attributes, int depth)
    {
        PrintLine(head, depth);
        foreach (string line in lines)
        {
            PrintLine(line, depth + 1);
        }

        PrintLine("}" + attributes, depth);
    }

    private void PrintLine(string line, int depth)
    {
        if (_text.Append(' ', 2 * depth).Append(line).Append('\n').Length > LengthMax)
        {
            throw new SearchException($"The explanation has more than {LengthMax} bytes");
        }
    }
}
