using System.Buffers;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>Splits the FILTER expression of a vector set query into tokens. The items of list literals are appended to <paramref name="items"/>.</summary>
internal ref struct FilterLexer(ReadOnlySpan<byte> text, List<FilterValue> items)
{
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private static readonly SearchValues<byte> NameBytes = Bytes(Letters + "0123456789_-");
    private static readonly SearchValues<byte> OperatorBytes = Bytes(Letters + "+-*%/!()<>=|&");

    // The characters that may appear in a number in a vector set filter. As in Redis, an exponent cannot have a sign.
    private static readonly SearchValues<byte> NumberBytes = Bytes("0123456789.eE");

    /// <summary>
    /// The keywords and operators of vector set filters. An operator is listed before any shorter one that is its prefix, so that the longest one matches.
    /// </summary>
    private static readonly (byte[] Spelling, FilterTokenKind Symbol)[] Words =
    [
        ([.. "null"u8], FilterTokenKind.Literal), ([.. "("u8], FilterTokenKind.Open), ([.. ")"u8], FilterTokenKind.Close),
        ([.. "or"u8], FilterTokenKind.Or), ([.. "||"u8], FilterTokenKind.Or), ([.. "and"u8], FilterTokenKind.And), ([.. "&&"u8], FilterTokenKind.And),
        ([.. "=="u8], FilterTokenKind.Equal), ([.. "!="u8], FilterTokenKind.NotEqual), ([.. "not"u8], FilterTokenKind.Not), ([.. "!"u8], FilterTokenKind.Not),
        ([.. "<="u8], FilterTokenKind.LessOrEqual), ([.. "<"u8], FilterTokenKind.Less), ([.. ">="u8], FilterTokenKind.GreaterOrEqual),
        ([.. ">"u8], FilterTokenKind.Greater),
        ([.. "in"u8], FilterTokenKind.In), ([.. "+"u8], FilterTokenKind.Add), ([.. "-"u8], FilterTokenKind.Subtract),
        ([.. "**"u8], FilterTokenKind.Power), ([.. "*"u8], FilterTokenKind.Multiply), ([.. "/"u8], FilterTokenKind.Divide),
        ([.. "%"u8], FilterTokenKind.Remainder),
    ];

    private readonly ReadOnlySpan<byte> _text = text;
    private bool _isAfterOperand;

    /// <summary>The lexer's byte offset in the filter expression. After a syntax error, the offset that Redis reports in its error message.</summary>
    public int Position { get; private set; }

    private readonly int Current => At(Position);

    public bool TryRead(out FilterToken token)
    {
        SkipBlanks();
        token = default;
        bool isRead = Position == _text.Length || TryReadToken(out token);
        _isAfterOperand = token.Symbol is FilterTokenKind.Literal or FilterTokenKind.Field or FilterTokenKind.Close;
        return isRead;
    }

    private static SearchValues<byte> Bytes(string characters) => SearchValues.Create(System.Text.Encoding.ASCII.GetBytes(characters));

    private static bool IsDigit(int next) => next is >= '0' and <= '9';

    private bool TryReadToken(out FilterToken token)
    {
        if (Current == '.' && At(Position + 1) is >= 0 and var first && NameBytes.Contains((byte)first))
        {
            int start = ++Position;
            Skip(NameBytes);
            token = new(FilterTokenKind.Field, new(FilterValueKind.LiteralText, start, Position - start));
            return true;
        }

        bool isNegative = Current == '-' && !_isAfterOperand && IsDigit(At(Position + 1));
        if (isNegative || IsDigit(Current) || Current is '"' or '\'' or '[')
        {
            bool isRead = Current == '[' ? TryReadList(out FilterValue value) : TryReadScalar(out value);
            token = new(FilterTokenKind.Literal, value);
            return isRead;
        }

        foreach ((byte[] spelling, FilterTokenKind symbol) in Words)
        {
            if (_text[Position..].StartsWith(spelling))
            {
                Position += spelling.Length;
                token = new(symbol);
                return true;
            }
        }

        Skip(OperatorBytes);
        token = default;
        return false;
    }

    private bool TryReadList(out FilterValue list)
    {
        int first = items.Count;
        list = default;
        Position++;
        for (SkipBlanks(); Current != ']'; SkipBlanks())
        {
            if (!TryReadScalar(out FilterValue item))
            {
                return false;
            }

            items.Add(item);
            SkipBlanks();
            if (Current == ',')
            {
                Position++;
            }
            else if (Current != ']')
            {
                return false;
            }
        }

        Position++;
        list = new(FilterValueKind.LiteralList, first, items.Count - first);
        return true;
    }

    private bool TryReadScalar(out FilterValue value)
    {
        (int start, int first) = (Position, Current);
        value = default;
        if (first is '"' or '\'')
        {
            int end = AttributeReader.EndOfString(_text, start);
            Position = end < 0 ? _text.Length : end;
            value = new(FilterValueKind.LiteralText, start + 1, end - start - 2);
            return end >= 0;
        }

        if (first != '-' && !IsDigit(first))
        {
            return false;
        }

        Position++;
        Skip(NumberBytes);
        bool isNumber = DoubleReader.TryParseLimit(_text[start..Position], out double number);
        value = FilterValue.Of(number);
        return isNumber;
    }

    private readonly int At(int position) => position < _text.Length ? _text[position] : -1;

    private void SkipBlanks() => Position = AttributeReader.AfterBlanks(_text, Position);

    private void Skip(SearchValues<byte> bytes) => Position = AttributeReader.After(_text, Position, bytes);
}
