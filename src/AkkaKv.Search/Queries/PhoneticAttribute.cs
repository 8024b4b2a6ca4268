namespace AkkaKv.Search.Queries;

/// <summary>Applies <c>$phonetic</c> to the words of a clause. They are sought by their sound without it, so <c>true</c> only checks their fields.</summary>
internal static class PhoneticAttribute
{
    /// <param name="reader">Counts each visited node as a part, so that repeated attributes on a large clause cannot make parsing slow.</param>
    /// <param name="node">The clause.</param>
    /// <param name="isOn">The attribute's value.</param>
    /// <param name="phoneticFields">The bit mask of the text fields with PHONETIC.</param>
    public static QueryNode Apply(QueryParserCursor reader, QueryNode node, bool isOn, UInt128 phoneticFields)
    {
        return isOn || phoneticFields != 0 ? Visit(node) : node;

        QueryNode Visit(QueryNode part)
        {
            reader.CountPart();
            return part switch
            {
                WordQueryNode word when !isOn => word with { Sound = null },
                WordQueryNode word when (word.Fields & phoneticFields) == 0 => throw new SearchException("field does not support phonetics"),
                AndQueryNode and => and with { Children = [.. and.Children.Select(Visit)] },
                OrQueryNode or => or with { Children = [.. or.Children.Select(Visit)] },
                NotQueryNode not => not with { Child = Visit(not.Child) },
                OptionalQueryNode optional => optional with { Child = Visit(optional.Child) },
                _ => part,
            };
        }
    }
}
