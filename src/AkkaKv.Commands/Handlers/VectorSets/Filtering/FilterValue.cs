namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>The type of a value in a VSIM filter expression. For strings and lists it also tells where the content is stored.</summary>
internal enum FilterValueKind
{
    Null,
    Number,

    /// <summary>A string literal in a VSIM filter expression. As in Redis, its backslashes are kept as ordinary characters.</summary>
    LiteralText,

    /// <summary>A string in a vector set element's JSON attributes that contains no escape sequences.</summary>
    PlainText,

    /// <summary>A string from a vector set element's attributes that contained escapes. Its unescaped text is in the filter evaluator's buffer.</summary>
    UnescapedText,

    /// <summary>A list literal in a VSIM filter expression, stored as a range within the compiled filter's list items.</summary>
    LiteralList,

    /// <summary>A JSON array in a vector set element's attributes, including its brackets.</summary>
    AttributeList,
}

/// <summary>An operand of a VSIM filter. It refers to strings and lists by position, so that nothing is copied or allocated per element.</summary>
internal readonly record struct FilterValue(FilterValueKind Kind, int Start, int Length, double Number = 0)
{
    public bool IsText => Kind is FilterValueKind.LiteralText or FilterValueKind.PlainText or FilterValueKind.UnescapedText;

    /// <summary>Whether a filter value counts as true. Null, zero and the empty string are false.</summary>
    public bool IsTrue => Kind switch
    {
        FilterValueKind.Null => false,
        FilterValueKind.Number => Number != 0,
        _ => !IsText || Length > 0,
    };

    public static FilterValue Of(double number) => new(FilterValueKind.Number, 0, 0, number);

    public static FilterValue Of(bool truth) => Of(truth ? 1.0 : 0.0);
}
