using System.Runtime.InteropServices;

namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>Why the FILTER expression of a VSIM command could not be compiled.</summary>
internal enum FilterCompileError
{
    None,
    Syntax,
    TooLong,
    TooManyTokens,
    TooDeep,
}

/// <summary>The FILTER expression of a VSIM command, compiled to postfix order. Instances are reused, so that compiling allocates nothing.</summary>
internal sealed class CompiledFilterExpression
{
    public const int LengthMax = 64 * 1024;

    /// <summary>The maximum number of operands, operators and parentheses in a filter expression. A list literal counts as one operand.</summary>
    public const int TokensMax = 1024;

    /// <summary>The maximum nesting depth of parentheses, negations and exponentiations in a filter expression.</summary>
    public const int DepthMax = 64;

    private const int PowerLevel = 6;

    private readonly List<byte> _text = [];
    private readonly List<FilterToken> _tokens = [];
    private readonly List<FilterToken> _steps = [];
    private readonly List<FilterValue> _items = [];
    private readonly List<FilterValue> _fields = [];
    private int _next;
    private bool _isTooDeep;

    public ReadOnlySpan<byte> Text => CollectionsMarshal.AsSpan(_text);

    /// <summary>
    /// The compiled filter's instructions, in postfix order. An instruction that reads an attribute field stores an index into <see cref="Fields"/> as its
    /// value's start position.
    /// </summary>
    public ReadOnlySpan<FilterToken> Steps => CollectionsMarshal.AsSpan(_steps);

    /// <summary>The items of all list literals in the filter expression.</summary>
    public ReadOnlySpan<FilterValue> Items => CollectionsMarshal.AsSpan(_items);

    /// <summary>The distinct names of the attribute fields that the filter reads.</summary>
    public ReadOnlySpan<FilterValue> Fields => CollectionsMarshal.AsSpan(_fields);

    /// <summary>Compiles a filter expression, replacing the previous program.</summary>
    /// <param name="text">The text of VSIM's FILTER expression.</param>
    /// <param name="errorAt">
    /// Receives the byte offset of a syntax error in the filter expression. As in Redis, it is 0 unless the error is a malformed token.
    /// </param>
    public FilterCompileError Compile(ReadOnlySpan<byte> text, out int errorAt)
    {
        errorAt = 0;
        if (text.Length > LengthMax)
        {
            return FilterCompileError.TooLong;
        }

        Reset(text);
        var lexer = new FilterLexer(text, _items);
        while (_tokens is not [.., { Symbol: FilterTokenKind.End }])
        {
            if (_tokens.Count > TokensMax)
            {
                return FilterCompileError.TooManyTokens;
            }

            if (!lexer.TryRead(out FilterToken token))
            {
                errorAt = lexer.Position < text.Length ? lexer.Position : 0;
                return FilterCompileError.Syntax;
            }

            _tokens.Add(token);
        }

        if (TryParse(level: 1, depth: 0) && _tokens[_next].Symbol == FilterTokenKind.End)
        {
            return FilterCompileError.None;
        }

        return _isTooDeep ? FilterCompileError.TooDeep : FilterCompileError.Syntax;
    }

    /// <summary>How tightly a binary operator binds; 0 for other tokens.</summary>
    private static int LevelOf(FilterTokenKind symbol) => symbol switch
    {
        FilterTokenKind.Or => 1,
        FilterTokenKind.And => 2,
        >= FilterTokenKind.Equal and <= FilterTokenKind.In => 3,
        FilterTokenKind.Add or FilterTokenKind.Subtract => 4,
        FilterTokenKind.Multiply or FilterTokenKind.Divide or FilterTokenKind.Remainder => 5,
        FilterTokenKind.Power => PowerLevel,
        _ => 0,
    };

    private void Reset(ReadOnlySpan<byte> text)
    {
        _text.Clear();
        _text.AddRange(text);
        _tokens.Clear();
        _steps.Clear();
        _items.Clear();
        _fields.Clear();
        (_next, _isTooDeep) = (0, false);
    }

    /// <summary>Parses a filter subexpression whose binary operators have at least the given precedence.</summary>
    private bool TryParse(int level, int depth)
    {
        if (!TryParseOperand(depth))
        {
            return false;
        }

        while (LevelOf(_tokens[_next].Symbol) is var found && found >= level)
        {
            FilterToken operation = _tokens[_next++];

            // Only the power operator is right-associative.
            if (!(found == PowerLevel ? TryParse(found, depth + 1) : TryParse(found + 1, depth)))
            {
                return false;
            }

            _steps.Add(operation);
        }

        return true;
    }

    private bool TryParseOperand(int depth)
    {
        if (depth > DepthMax)
        {
            _isTooDeep = true;
            return false;
        }

        FilterToken token = _tokens[_next++];
        switch (token.Symbol)
        {
            case FilterTokenKind.Open:
                return TryParse(level: 1, depth + 1) && _tokens[_next++].Symbol == FilterTokenKind.Close;
            case FilterTokenKind.Field:
                _steps.Add(token with { Value = token.Value with { Start = IndexOfField(token.Value) } });
                return true;
            case FilterTokenKind.Literal:
            case FilterTokenKind.Not when TryParseOperand(depth + 1):
                _steps.Add(token);
                return true;
            default:
                return false;
        }
    }

    private int IndexOfField(FilterValue name)
    {
        for (int index = 0; index < _fields.Count; index++)
        {
            if (Text.Slice(_fields[index].Start, _fields[index].Length).SequenceEqual(Text.Slice(name.Start, name.Length)))
            {
                return index;
            }
        }

        _fields.Add(name);
        return _fields.Count - 1;
    }
}
