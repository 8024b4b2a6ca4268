using System.Runtime.CompilerServices;
using System.Text.Unicode;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// Parses the segments of a JSON path into syntax tree nodes; <see cref="FilterParser"/> parses the filter conditions. Whitespace is allowed between tokens.
/// Quoted names are unescaped in place.
/// </summary>
internal ref struct PathParser(JsonPath path, Span<byte> text)
{
    private const string ExpectedStep = "expected one of the following: <string>, '*'";
    private const string ExpectedSelector = "expected one of the following: '<string>[,<string>,...]', '<number>', ['start:end:steps'], '*'";

    private readonly Span<byte> _text = text;

    public readonly JsonPath Path = path;

    /// <summary>The offset of the next byte to parse in the JSON path. Offset 0 is the dollar sign.</summary>
    public int Position = 1;

    /// <summary>The number of open parentheses at the parser's position.</summary>
    public int Parentheses;

    private int _filters;

    /// <summary>Whether each JSON path segment parsed so far is a single name or index, so that the path matches at most one value.</summary>
    public bool IsDefinite { get; private set; } = true;

    public readonly ReadOnlySpan<byte> Text => _text;

    /// <summary>The path's byte at the parser's position; 0 at the end, which starts no token.</summary>
    public readonly byte Current => (uint)Position < (uint)_text.Length ? _text[Position] : (byte)0;

    public bool TryReadPath(out int first) => TryReadSteps(out first) && (Position == _text.Length || Fail("expected one of the following: '.', '..', '['"));

    /// <summary>
    /// Reads the segments of a JSON path that follow <c>$</c> or <c>@</c>, up to the first token that starts no segment. The first segment may omit its leading
    /// dot.
    /// </summary>
    public bool TryReadSteps(out int first)
    {
        first = CompiledJsonPathNode.None;
        int last = CompiledJsonPathNode.None;
        while (true)
        {
            byte token = Peek();
            if (token == '.')
            {
                Position++;
                if (Current == '.')
                {
                    Position++;
                    Append(ref first, ref last, AddIndefinite(PathNodeKind.Descent));
                }
            }
            else if (token != '[' && (first != CompiledJsonPathNode.None || !(token == '*' || IsNameByte(token))))
            {
                return true;
            }

            if (!TryReadStep(out int step))
            {
                return false;
            }

            Append(ref first, ref last, step);
        }
    }

    /// <summary>Appends <paramref name="node"/> to a linked list of nodes in the JSON path's syntax tree.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Append(ref int first, ref int last, int node)
    {
        if (last == CompiledJsonPathNode.None)
        {
            first = node;
        }
        else
        {
            Path.Nodes[last].Next = node;
        }

        last = node;
    }

    /// <summary>Skips spaces in the JSON path, and returns the next byte without consuming it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte Peek()
    {
        while (Current == ' ')
        {
            Position++;
        }

        return Current;
    }

    /// <summary>Consumes <paramref name="token"/> if it comes next in the path.</summary>
    public bool Accept(ReadOnlySpan<byte> token)
    {
        bool isNext = Peek() == token[0] && Text[Position..].StartsWith(token);
        Position += isNext ? token.Length : 0;
        return isNext;
    }

    /// <summary>Consumes the character <paramref name="token"/> if it comes next in the path.</summary>
    public bool Accept(char token)
    {
        bool isNext = Peek() == token;
        Position += isNext ? 1 : 0;
        return isNext;
    }

    public readonly bool Fail(string reason) => Path.Fail(Position, reason);

    /// <summary>Reads the quoted string at the current position. As in RedisJSON, only its quote and the backslash can be escaped.</summary>
    public bool TryReadString(PathNodeKind kind, out int node)
    {
        node = CompiledJsonPathNode.None;
        byte quote = _text[Position++];
        int start = Position;
        int end = start;
        for (; Position < _text.Length; Position++)
        {
            if (Current == quote)
            {
                Position++;
                node = Path.Add(kind, start, end - start);

                // A member name in a path must be valid UTF-8, because it may become part of a document.
                return Utf8.IsValid(_text[start..end]) || Path.Fail(start, "expected a string in UTF-8");
            }

            if (Current == '\\')
            {
                Position++;
                if (Current != quote && Current != '\\')
                {
                    return Fail("expected a quote or a backslash behind the backslash");
                }
            }

            _text[end++] = Current;
        }

        return Fail("expected the closing quote");
    }

    /// <summary>
    /// Reads an integer without leading zeros, if one comes next in the JSON path. Larger values are clamped to 32 bits, which is safe because the clamped
    /// index is still out of range for every array.
    /// </summary>
    public bool AcceptInteger(out int value)
    {
        int start = Position;
        bool isNegative = Peek() == '-';
        Position += isNegative ? 1 : 0;
        if (!char.IsAsciiDigit((char)Current))
        {
            (Position, value) = (start, 0);
            return false;
        }

        long magnitude = _text[Position++] - '0';
        while (magnitude != 0 && char.IsAsciiDigit((char)Current))
        {
            magnitude = Math.Min((magnitude * 10) + (_text[Position++] - '0'), int.MaxValue);
        }

        value = (int)(isNegative ? -magnitude : magnitude);
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsNameByte(byte value) =>
        char.IsAsciiLetter((char)value) || (char)value is (>= '/' and <= ':') or '_' or '-' or '#' or '$' or '%' or '+' or '^' or '`' or '~';

    private bool TryReadStep(out int step)
    {
        byte token = Peek();
        if (IsNameByte(token))
        {
            ReadOnlySpan<byte> text = _text;
            int end = Position + 1;
            while ((uint)end < (uint)text.Length && IsNameByte(text[end]))
            {
                end++;
            }

            step = Path.Add(PathNodeKind.Member, Position, end - Position);
            Position = end;
            return true;
        }

        if (Accept('['))
        {
            return TryReadSelector(out step) && (Accept(']') || Fail("expected one of the following: ']'"));
        }

        step = AddIndefinite(PathNodeKind.Wildcard);
        return Accept('*') || Fail(ExpectedStep);
    }

    private bool TryReadSelector(out int step)
    {
        step = CompiledJsonPathNode.None;
        if (Accept('*'))
        {
            step = AddIndefinite(PathNodeKind.Wildcard);
            return true;
        }

        if (Current == '?')
        {
            return TryReadFilter(out step);
        }

        if (Current is (byte)'\'' or (byte)'"')
        {
            return TryReadString(PathNodeKind.Member, out step) && TryReadUnion(ref step);
        }

        bool hasStart = AcceptInteger(out int start);
        if (Accept(':'))
        {
            return TryReadSlice(start, out step);
        }

        step = Path.Add(PathNodeKind.Element, start);
        return hasStart ? TryReadUnion(ref step) : Fail(ExpectedSelector);
    }

    /// <summary>
    /// Parses the rest of a JSON path union after its first name or index. RedisJSON has no unions that mix names and indexes, or contain slices.
    /// </summary>
    private bool TryReadUnion(ref int step)
    {
        int first = step;
        int last = step;
        while (Accept(','))
        {
            int next;
            if (Path.Nodes[first].Kind == PathNodeKind.Element)
            {
                if (!AcceptInteger(out int index))
                {
                    return Fail("expected one of the following: '<number>'");
                }

                next = Path.Add(PathNodeKind.Element, index);
            }
            else if (Peek() is not ((byte)'\'' or (byte)'"'))
            {
                return Fail("expected one of the following: <string>");
            }
            else if (!TryReadString(PathNodeKind.Member, out next))
            {
                return false;
            }

            Append(ref first, ref last, next);
        }

        step = last == first ? first : AddIndefinite(PathNodeKind.Union, first);
        return true;
    }

    private bool TryReadSlice(int start, out int step)
    {
        int end = AcceptInteger(out int given) ? given : int.MaxValue;
        int stride = Accept(':') && Peek() is >= (byte)'1' and <= (byte)'9' && AcceptInteger(out given) ? given : 1;
        step = AddIndefinite(PathNodeKind.Slice, start, end, stride);
        return Peek() == ']' || Fail("expected a positive step or ']'");
    }

    private bool TryReadFilter(out int step)
    {
        step = CompiledJsonPathNode.None;
        if (++_filters > JsonPathLimits.FilterNestingMax)
        {
            return Fail("filters are nested too deeply");
        }

        Position++;
        if (!FilterParser.TryReadCondition(ref this, out int condition))
        {
            return false;
        }

        _filters--;
        step = AddIndefinite(PathNodeKind.Filter, condition);
        return true;
    }

    private int AddIndefinite(PathNodeKind kind, int first = 0, int second = 0, long number = 0)
    {
        IsDefinite = false;
        return Path.Add(kind, first, second, number);
    }
}
