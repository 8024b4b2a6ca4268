using AkkaKv.Search.Indexes;
using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Matching;

/// <summary>Lists the terms that a query's word matches: itself, the words with its sound or stem, that stem as a word, and its synonyms.</summary>
internal static class WordForms
{
    /// <summary>Each term with the text fields in which it counts. The word itself comes first.</summary>
    public static List<(byte[] Term, UInt128 Fields)> Of(WordQueryNode node, TextFieldLookup textFields)
    {
        List<(byte[], UInt128)> forms = [(IndexTermEncoding.Of(TermKind.Word, 0, node.Pattern.Text), node.Fields)];
        if (node.Sound is { } sound)
        {
            forms.Add((IndexTermEncoding.Of(TermKind.Sound, 0, sound), node.Fields));
        }

        UInt128 stemmed = !node.NamesFields ? node.Fields : node.Fields & textFields.Stemmed;
        if (node.Stem is { } stem && stemmed != 0)
        {
            forms.Add((IndexTermEncoding.Of(TermKind.Stem, 0, stem), stemmed));
            if (!stem.AsSpan().SequenceEqual(node.Pattern.Text))
            {
                forms.Add((IndexTermEncoding.Of(TermKind.Word, 0, stem), stemmed));
            }
        }

        foreach (byte[] synonym in node.Synonyms)
        {
            if (stemmed == 0 || !synonym.AsSpan().SequenceEqual(node.Stem))
            {
                forms.Add((IndexTermEncoding.Of(TermKind.Word, 0, synonym), node.Fields));
            }
        }

        return forms;
    }
}
