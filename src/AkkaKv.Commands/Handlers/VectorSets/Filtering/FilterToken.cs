namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>The kind of a token in a VSIM filter expression.</summary>
internal enum FilterTokenKind
{
    End,
    Literal,
    Field,
    Open,
    Close,
    Not,
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    In,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Power,
}

/// <summary>A token of a VSIM filter expression. Tokens also serve as the instructions of the compiled filter.</summary>
/// <param name="Symbol">The token's kind.</param>
/// <param name="Value">A literal's value, or a field's name.</param>
internal readonly record struct FilterToken(FilterTokenKind Symbol, FilterValue Value = default);
